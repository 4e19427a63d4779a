CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL DEFAULT 0);
INSERT INTO accounts (id) VALUES (1), (2), (3);

-- The IDs of the requests that were carried out, so that a retry has no effect.
CREATE TABLE requests (id text PRIMARY KEY);

CREATE TABLE entries (request text NOT NULL, kind text NOT NULL, account int NOT NULL, amount int NOT NULL);

CREATE TABLE withdrawals (account int NOT NULL, day int NOT NULL, amount int NOT NULL);
