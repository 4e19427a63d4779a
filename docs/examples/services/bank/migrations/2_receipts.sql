-- Each deposit leaves a job here. A worker turns it into a receipt.
CREATE TABLE outbox (id serial PRIMARY KEY, request text NOT NULL, done bool NOT NULL DEFAULT false);

CREATE TABLE receipts (job int NOT NULL);
