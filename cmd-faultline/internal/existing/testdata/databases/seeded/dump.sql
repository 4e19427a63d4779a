--
-- PostgreSQL database dump
--
\set ON_ERROR_STOP on
CREATE TABLE members (name text, expires timestamptz);
ALTER TABLE members OWNER TO keeper;
INSERT INTO members VALUES ('CAFÉ', now() + interval '1 hour');
