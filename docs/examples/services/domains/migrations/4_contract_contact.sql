-- Release 3 drops the old column. That is safe only when no replica of release 1 is left.
DROP FUNCTION copy_mail CASCADE;

ALTER TABLE domains DROP contact;
