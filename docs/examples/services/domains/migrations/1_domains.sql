CREATE TABLE domains (
    number      serial PRIMARY KEY,
    name        text NOT NULL UNIQUE,
    secret      uuid NOT NULL,
    contact     text NOT NULL DEFAULT '',
    changed     timestamptz NOT NULL DEFAULT now(),
    expires     timestamptz NOT NULL DEFAULT now() + interval '365 days',
    verified    boolean NOT NULL DEFAULT false,
    last_error  text NOT NULL DEFAULT ''
);

CREATE TABLE records (
    number    serial PRIMARY KEY,
    domain    int NOT NULL REFERENCES domains ON DELETE CASCADE,
    host      text NOT NULL,
    published timestamptz,
    UNIQUE (domain, host)
);
