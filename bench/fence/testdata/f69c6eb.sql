SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA shop;
CREATE FUNCTION shop.gendac_entity_commit_v1(p_unit text, p_epoch bigint, p_grp text, p_key bytea, p_version bigint, p_write boolean, p_state bytea, p_machine bytea, p_steps jsonb) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    v_epoch bigint;
    v_version bigint := p_version;
    v_held boolean;
    s jsonb;
BEGIN
    PERFORM pg_advisory_xact_lock_shared('gendac_entity_unit'::regclass::oid::int, hashtext(p_unit));
    IF current_setting('transaction_isolation') = 'read committed' THEN
        SELECT epoch INTO v_epoch FROM gendac_entity_unit WHERE unit = p_unit;
    ELSE -- the snapshot is older than the lock; a row lock fails if the epoch has changed since
        SELECT epoch INTO v_epoch FROM gendac_entity_unit WHERE unit = p_unit FOR SHARE;
    END IF;
    IF v_epoch IS DISTINCT FROM p_epoch THEN
        RAISE '% has the epoch %, not %', p_unit, v_epoch, p_epoch USING ERRCODE = 'GD001';
    END IF;
    IF p_write AND p_state || p_machine <> '' THEN
        v_version := nextval('gendac_entity_number');
        IF p_version = 0 THEN
            INSERT INTO gendac_entity VALUES (p_grp, p_key, p_state, p_machine, v_version) ON CONFLICT DO NOTHING;
        ELSE
            UPDATE gendac_entity SET state = p_state, machine = p_machine, version = v_version
                WHERE grp = p_grp AND key = p_key AND version = p_version;
        END IF;
        v_held := FOUND;
    ELSIF p_version = 0 THEN
        v_held := NOT EXISTS (SELECT FROM gendac_entity WHERE grp = p_grp AND key = p_key);
    ELSIF p_write THEN
        v_version := 0;
        DELETE FROM gendac_entity WHERE grp = p_grp AND key = p_key AND version = p_version;
        v_held := FOUND;
    ELSE
        PERFORM FROM gendac_entity WHERE grp = p_grp AND key = p_key AND version = p_version FOR SHARE;
        v_held := FOUND;
    END IF;
    IF NOT v_held THEN
        RAISE 'the record no longer has the version %', p_version USING ERRCODE = 'GD001';
    END IF;
    FOR s IN SELECT jsonb_array_elements(p_steps) LOOP
        DECLARE
            v_grp text := s->>'group';
            v_key bytea := decode(s->>'key', 'base64');
            v_from_grp text := s->>'fromGroup';
            v_from_key bytea := decode(s->>'fromKey', 'base64');
            v_name bytea := decode(s->>'name', 'base64');
            v_body bytea := decode(s->>'body', 'base64');
            v_at bigint := s->>'at';
            v_ref bigint := s->>'ref';
        BEGIN
            CASE s->>'do'
            WHEN 'remember' THEN
                INSERT INTO gendac_entity_reply VALUES (v_grp, v_key, v_name, v_body, v_at) ON CONFLICT DO NOTHING;
            WHEN 'erase' THEN
                DELETE FROM gendac_entity_message WHERE grp = v_grp AND key = v_key AND due = v_at AND ref = v_ref;
            WHEN 'move' THEN
                UPDATE gendac_entity_message SET due = (s->>'again')::bigint, ref = nextval('gendac_entity_number')
                    WHERE grp = v_grp AND key = v_key AND due = v_at AND ref = v_ref;
            WHEN 'cancel' THEN
                DELETE FROM gendac_entity_message
                    WHERE grp = v_grp AND key = v_key AND from_grp = v_from_grp AND from_key = v_from_key AND name = v_name AND name <> '';
                CONTINUE;
            WHEN 'put' THEN
                INSERT INTO gendac_entity_message VALUES (v_grp, v_key, v_at, nextval('gendac_entity_number'), v_from_grp, v_from_key, v_name, v_body)
                    ON CONFLICT (grp, key, from_grp, from_key, name) WHERE name <> ''
                    DO UPDATE SET due = excluded.due, ref = excluded.ref, body = excluded.body;
            END CASE;
            IF NOT FOUND THEN
                RAISE 'the step "%" was done before, or its message has changed', s->>'do' USING ERRCODE = 'GD001';
            END IF;
        END;
    END LOOP;
    RETURN v_version;
END $$;
CREATE FUNCTION shop.gendac_entity_open_v1(p_unit text, p_epoch bigint) RETURNS text
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM pg_advisory_xact_lock('gendac_entity_unit'::regclass::oid::int, hashtext(p_unit));
    INSERT INTO gendac_entity_unit AS u VALUES (p_unit, p_epoch)
        ON CONFLICT (unit) DO UPDATE SET epoch = excluded.epoch WHERE u.epoch <= excluded.epoch;
    IF NOT FOUND THEN
        RAISE 'a later epoch of % than % has opened the store', p_unit, p_epoch USING ERRCODE = 'GD001';
    END IF;
    RETURN (SELECT name FROM gendac_entity_store);
END $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE shop.gendac_entity (
    grp text NOT NULL COLLATE pg_catalog."C",
    key bytea NOT NULL,
    state bytea NOT NULL,
    machine bytea NOT NULL,
    version bigint NOT NULL
);
CREATE TABLE shop.gendac_entity_message (
    grp text NOT NULL COLLATE pg_catalog."C",
    key bytea NOT NULL,
    due bigint NOT NULL,
    ref bigint NOT NULL,
    from_grp text NOT NULL COLLATE pg_catalog."C",
    from_key bytea NOT NULL,
    name bytea NOT NULL,
    body bytea NOT NULL
);
CREATE SEQUENCE shop.gendac_entity_number
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
CREATE TABLE shop.gendac_entity_reply (
    grp text NOT NULL COLLATE pg_catalog."C",
    key bytea NOT NULL,
    id bytea NOT NULL,
    value bytea NOT NULL,
    at bigint NOT NULL
);
CREATE TABLE shop.gendac_entity_store (
    singleton boolean DEFAULT true NOT NULL,
    name text NOT NULL,
    CONSTRAINT gendac_entity_store_singleton_check CHECK (singleton)
);
CREATE TABLE shop.gendac_entity_unit (
    unit text NOT NULL,
    epoch bigint NOT NULL
);
INSERT INTO shop.gendac_entity VALUES ('wallets', '\x616e6e', '\x353030', '\x', 1);
INSERT INTO shop.gendac_entity VALUES ('stock', '\x746561', '\x7b22506965636573223a382c225072696365223a3132307d', '\x', 5);
INSERT INTO shop.gendac_entity VALUES ('orders', '\x6f31', '\x7b2257616c6c6574223a7b2247726f7570223a2277616c6c657473222c224b6579223a22616e6e227d2c224974656d223a7b2247726f7570223a2273746f636b222c224b6579223a22746561227d2c22506965636573223a322c2243656e7473223a3234307d', '\x0a06226f70656e22120d08061a0020d6bdb2e28cf8e508212aba6a96b9c810ba', 7);
INSERT INTO shop.gendac_entity_message VALUES ('orders', '\x6f31', 4951928921169622, 8, 'orders', '\x6f31', '\x0074696d656f757473', '\x');
INSERT INTO shop.gendac_entity_reply VALUES ('wallets', '\x616e6e', '\x5934484f4f45584d514a3354454f3643324b4e45364c4c515237', '\x1208676f3a696e7436341a033530302a103e0c4f8ce6e4c7413e0c4f8ce6e4c74130d9dea3a4a1f29803', 1798328921157465);
INSERT INTO shop.gendac_entity_reply VALUES ('stock', '\x746561', '\x46415948324c4937574b515632334753574b48554459334a3335', '\x1208676f3a696e7436341a0231302a10b789fe4e8c4ecd0eb789fe4e8c4ecd0e30f881a4a4a1f29803', 1798328921161976);
INSERT INTO shop.gendac_entity_reply VALUES ('orders', '\x6f31', '\x5451485844483635484652434432594d484d4d4d46484a423348', '\x120f676f3a6f726465722e5374617475731a0b22726573657276696e67222a10ce8ddf3ec34f9ab7ce8ddf3ec34f9ab730ae91a4a4a1f29803', 1798328921163950);
INSERT INTO shop.gendac_entity_store VALUES (true, 'postgres/8318f19ab5a187d227a7ba8e0ab4202f');
INSERT INTO shop.gendac_entity_unit VALUES ('orders/2', 1798328915191);
INSERT INTO shop.gendac_entity_unit VALUES ('stock/1', 1798328915191);
INSERT INTO shop.gendac_entity_unit VALUES ('stock/2', 1798328915191);
INSERT INTO shop.gendac_entity_unit VALUES ('orders/1', 1798328915191);
INSERT INTO shop.gendac_entity_unit VALUES ('wallets/2', 1798328915191);
INSERT INTO shop.gendac_entity_unit VALUES ('wallets/1', 1798328915191);
SELECT pg_catalog.setval('shop.gendac_entity_number', 8, true);
ALTER TABLE ONLY shop.gendac_entity_message
    ADD CONSTRAINT gendac_entity_message_pkey PRIMARY KEY (grp, key, due, ref);
ALTER TABLE ONLY shop.gendac_entity
    ADD CONSTRAINT gendac_entity_pkey PRIMARY KEY (grp, key);
ALTER TABLE ONLY shop.gendac_entity_reply
    ADD CONSTRAINT gendac_entity_reply_pkey PRIMARY KEY (grp, key, id);
ALTER TABLE ONLY shop.gendac_entity_store
    ADD CONSTRAINT gendac_entity_store_pkey PRIMARY KEY (singleton);
ALTER TABLE ONLY shop.gendac_entity_unit
    ADD CONSTRAINT gendac_entity_unit_pkey PRIMARY KEY (unit);
CREATE INDEX gendac_entity_message_due ON shop.gendac_entity_message USING btree (grp, due, key);
CREATE UNIQUE INDEX gendac_entity_message_name ON shop.gendac_entity_message USING btree (grp, key, from_grp, from_key, name) WHERE (name <> '\x'::bytea);
CREATE INDEX gendac_entity_reply_at ON shop.gendac_entity_reply USING btree (grp, at);
