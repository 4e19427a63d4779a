CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
INSERT INTO accounts VALUES (1, 50), (2, 50);
CREATE TABLE bookings (id serial, room int);
