-- Release 2 renames the column contact to mail. Release 1 still runs during that deploy, so both
-- columns exist, and a trigger keeps them equal. No release sets them in an INSERT.
ALTER TABLE domains ADD mail text NOT NULL DEFAULT '';

CREATE FUNCTION copy_mail() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.mail <> OLD.mail THEN
        NEW.contact := NEW.mail;
    ELSE
        NEW.mail := NEW.contact;
    END IF;
    RETURN NEW;
END $$;

CREATE TRIGGER copy_mail BEFORE UPDATE ON domains FOR EACH ROW EXECUTE FUNCTION copy_mail();

UPDATE domains SET mail = contact;
