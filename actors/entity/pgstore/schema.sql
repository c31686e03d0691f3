DO $schema$ DECLARE
    v_setting text;
    -- CREATE INDEX and CREATE VIEW lock their relation even if nothing is to do, so they run only for what this schema lacks.
    v_here text := quote_ident(current_schema()) || '.';
BEGIN
PERFORM pg_advisory_xact_lock(hashtext('gendac_entity'), 0); -- members start at the same time

-- Versions of records and references of messages. None is used twice, unless a failover or a restore takes the sequence back.
CREATE SEQUENCE IF NOT EXISTS gendac_entity_number;

CREATE TABLE IF NOT EXISTS gendac_entity_store (
    singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    name text NOT NULL
);
INSERT INTO gendac_entity_store (name) VALUES ('postgres/' || md5(random()::text || clock_timestamp()::text)) ON CONFLICT DO NOTHING;

CREATE TABLE IF NOT EXISTS gendac_entity_unit (
    unit text PRIMARY KEY,
    epoch bigint NOT NULL
);

CREATE TABLE IF NOT EXISTS gendac_entity (
    grp text COLLATE "C",
    key bytea,
    state bytea NOT NULL,
    machine bytea NOT NULL,
    version bigint NOT NULL,
    PRIMARY KEY (grp, key)
);

-- Times are microseconds since 1970.
CREATE TABLE IF NOT EXISTS gendac_entity_reply (
    grp text COLLATE "C",
    key bytea,
    id bytea,
    value bytea NOT NULL,
    at bigint NOT NULL,
    PRIMARY KEY (grp, key, id)
);
IF to_regclass(v_here || 'gendac_entity_reply_at') IS NULL THEN
    CREATE INDEX IF NOT EXISTS gendac_entity_reply_at ON gendac_entity_reply (grp, at);
END IF;

CREATE TABLE IF NOT EXISTS gendac_entity_message (
    grp text COLLATE "C",
    key bytea,
    due bigint, -- 0: at once
    ref bigint,
    from_grp text COLLATE "C" NOT NULL,
    from_key bytea NOT NULL,
    name bytea NOT NULL,
    body bytea NOT NULL,
    PRIMARY KEY (grp, key, due, ref)
);
IF to_regclass(v_here || 'gendac_entity_message_due') IS NULL THEN
    CREATE INDEX IF NOT EXISTS gendac_entity_message_due ON gendac_entity_message (grp, due, key);
END IF;
IF to_regclass(v_here || 'gendac_entity_message_name') IS NULL THEN
    CREATE UNIQUE INDEX IF NOT EXISTS gendac_entity_message_name ON gendac_entity_message (grp, key, from_grp, from_key, name) WHERE name <> '';
END IF;

-- Waits for the commits of the unit that are under way, and raises its epoch.
CREATE OR REPLACE FUNCTION gendac_entity_open_v1(p_unit text, p_epoch bigint) RETURNS text LANGUAGE plpgsql AS $open$
BEGIN
    PERFORM pg_advisory_xact_lock('gendac_entity_unit'::regclass::oid::int, hashtext(p_unit));
    INSERT INTO gendac_entity_unit AS u VALUES (p_unit, p_epoch)
        ON CONFLICT (unit) DO UPDATE SET epoch = excluded.epoch WHERE u.epoch <= excluded.epoch;
    IF NOT FOUND THEN
        RAISE 'a later epoch of % than % has opened the store', p_unit, p_epoch USING ERRCODE = 'GD001';
    END IF;
    RETURN (SELECT name FROM gendac_entity_store);
END $open$;

-- Carries out one change, and returns the version of the record.
CREATE OR REPLACE FUNCTION gendac_entity_commit_v1(
    p_unit text, p_epoch bigint, p_grp text, p_key bytea, p_version bigint, p_write boolean, p_state bytea, p_machine bytea, p_steps jsonb
) RETURNS bigint LANGUAGE plpgsql AS $commit$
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
END $commit$;

-- Carries out the changes of many turns, which are sorted by unit. The state and the machine of each are a part of p_records. It returns
-- the versions of the records, with -1 for a turn whose unit is fenced, and -2 for one whose record has another version. Those turns are
-- passed over. A step that fails raises an error.
CREATE OR REPLACE FUNCTION gendac_entity_commit_v2(p_turns json, p_records bytea, p_steps json) RETURNS text LANGUAGE plpgsql AS $commit$
DECLARE
    v_unit text;
    v_epoch bigint;
    v_version bigint;
    v_versions bigint[] := '{}';
    v_row tid;
    t record;
    s record;
BEGIN
    FOR t IN SELECT unit, epoch, "group" AS grp, decode(key, 'base64') AS key, version, write,
            substr(p_records, at, state) AS state, substr(p_records, at + state, machine) AS machine
        FROM json_to_recordset(p_turns) AS given (unit text, epoch bigint, "group" text, key text, version bigint, write boolean, at int, state int, machine int)
    LOOP
        IF t.unit IS DISTINCT FROM v_unit THEN
            v_unit := t.unit;
            PERFORM pg_advisory_xact_lock_shared('gendac_entity_unit'::regclass::oid::int, hashtext(v_unit));
            IF current_setting('transaction_isolation') = 'read committed' THEN
                SELECT epoch INTO v_epoch FROM gendac_entity_unit WHERE unit = v_unit;
            ELSE -- the snapshot is older than the lock; a row lock fails if the epoch has changed since
                SELECT epoch INTO v_epoch FROM gendac_entity_unit WHERE unit = v_unit FOR SHARE;
            END IF;
        END IF;
        IF v_epoch IS DISTINCT FROM t.epoch THEN
            v_version := -1;
        ELSIF t.write AND length(t.state) + length(t.machine) > 0 THEN
            v_version := nextval('gendac_entity_number');
            IF t.version = 0 THEN
                INSERT INTO gendac_entity VALUES (t.grp, t.key, t.state, t.machine, v_version) ON CONFLICT DO NOTHING;
            ELSE
                UPDATE gendac_entity SET state = t.state, machine = t.machine, version = v_version
                    WHERE grp = t.grp AND key = t.key AND version = t.version;
            END IF;
            v_version := CASE WHEN FOUND THEN v_version ELSE -2 END;
        ELSIF t.version = 0 THEN
            PERFORM FROM gendac_entity WHERE grp = t.grp AND key = t.key;
            v_version := CASE WHEN FOUND THEN -2 ELSE 0 END;
        ELSIF t.write THEN
            DELETE FROM gendac_entity WHERE grp = t.grp AND key = t.key AND version = t.version;
            v_version := CASE WHEN FOUND THEN 0 ELSE -2 END;
        ELSE
            PERFORM FROM gendac_entity WHERE grp = t.grp AND key = t.key AND version = t.version FOR SHARE;
            v_version := CASE WHEN FOUND THEN t.version ELSE -2 END;
        END IF;
        v_versions := array_append(v_versions, v_version);
    END LOOP;

    IF p_steps IS NULL THEN
        RETURN array_to_string(v_versions, ',');
    END IF;
    FOR s IN SELECT turn, "do", "group" AS grp, decode(key, 'base64') AS key, "fromGroup" AS from_grp, decode("fromKey", 'base64') AS from_key,
            decode(name, 'base64') AS name, decode(body, 'base64') AS body, at, ref, again
        FROM json_to_recordset(p_steps)
            AS given (turn int, "do" text, "group" text, key text, "fromGroup" text, "fromKey" text, name text, body text, at bigint, ref bigint, again bigint)
    LOOP
        CONTINUE WHEN v_versions[s.turn] < 0;
        CASE s."do"
        WHEN 'remember' THEN
            INSERT INTO gendac_entity_reply VALUES (s.grp, s.key, s.name, s.body, s.at) ON CONFLICT DO NOTHING;
        WHEN 'erase' THEN
            DELETE FROM gendac_entity_message WHERE ref + 0 = s.ref AND ctid = (SELECT ctid FROM gendac_entity_message
                WHERE grp = s.grp AND key = s.key AND due = s.at AND ref BETWEEN s.ref AND s.ref ORDER BY ref LIMIT 1);
        WHEN 'move' THEN
            UPDATE gendac_entity_message SET due = s.again, ref = nextval('gendac_entity_number')
                WHERE ref + 0 = s.ref AND ctid = (SELECT ctid FROM gendac_entity_message
                    WHERE grp = s.grp AND key = s.key AND due = s.at AND ref BETWEEN s.ref AND s.ref ORDER BY ref LIMIT 1);
        WHEN 'cancel' THEN -- in two statements, so that the second sees a row that its receiver has just moved
            SELECT ctid INTO v_row FROM gendac_entity_message
                WHERE grp = s.grp AND key = s.key AND from_grp = s.from_grp AND from_key = s.from_key AND name BETWEEN s.name AND s.name AND name <> ''
                ORDER BY name LIMIT 1 FOR UPDATE;
            DELETE FROM gendac_entity_message WHERE ctid = v_row;
            CONTINUE;
        WHEN 'put' THEN
            IF s.name = '' THEN
                INSERT INTO gendac_entity_message VALUES (s.grp, s.key, s.at, nextval('gendac_entity_number'), s.from_grp, s.from_key, s.name, s.body);
            ELSE
                INSERT INTO gendac_entity_message VALUES (s.grp, s.key, s.at, nextval('gendac_entity_number'), s.from_grp, s.from_key, s.name, s.body)
                    ON CONFLICT (grp, key, from_grp, from_key, name) WHERE name <> ''
                    DO UPDATE SET due = excluded.due, ref = excluded.ref, body = excluded.body;
            END IF;
        END CASE;
        IF NOT FOUND THEN
            RAISE 'the step "%" was done before, or its message has changed', s."do" USING ERRCODE = 'GD001';
        END IF;
    END LOOP;
    RETURN array_to_string(v_versions, ',');
END $commit$;

-- Answers many reads. Each row has the number of its read, and the columns of a message as far as that kind of read needs them.
CREATE OR REPLACE FUNCTION gendac_entity_read_v1(p_reads json)
    RETURNS TABLE (o_read int, o_due bigint, o_ref bigint, o_from_grp text, o_from_key bytea, o_name bytea, o_body bytea) STABLE LANGUAGE plpgsql AS $read$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT n, "of", "group" AS grp, decode(key, 'base64') AS key, decode(id, 'base64') AS id, until, due, ref, "limit"
        FROM json_to_recordset(p_reads) AS given (n int, "of" text, "group" text, key text, id text, until bigint, due bigint, ref bigint, "limit" int)
    LOOP
        CASE r."of"
        WHEN 'record' THEN
            RETURN QUERY SELECT r.n, 0::bigint, version, '', ''::bytea, machine, state FROM gendac_entity WHERE grp = r.grp AND key = r.key;
        WHEN 'reply' THEN
            RETURN QUERY SELECT r.n, 0::bigint, 0::bigint, '', ''::bytea, ''::bytea, value FROM gendac_entity_reply
                WHERE grp = r.grp AND key = r.key AND id BETWEEN r.id AND r.id ORDER BY id LIMIT 1;
        WHEN 'inbox' THEN
            RETURN QUERY SELECT r.n, due, ref, from_grp, from_key, name, body FROM gendac_entity_message
                WHERE grp = r.grp AND key = r.key AND due <= r.until AND (due, ref) > (r.due, r.ref) ORDER BY due, ref LIMIT r."limit";
        WHEN 'due' THEN
            RETURN QUERY SELECT DISTINCT ON (due, key) r.n, due, 0::bigint, '', key, ''::bytea, ''::bytea FROM gendac_entity_message
                WHERE grp = r.grp AND due <= r.until AND (due, key) > (r.due, r.key) ORDER BY due, key LIMIT r."limit";
        END CASE;
    END LOOP;
END $read$;

-- Lists the request ids of many keys. Its rows are those of gendac_entity_read_v1, with the id as the name.
CREATE OR REPLACE FUNCTION gendac_entity_ids_v1(p_reads json)
    RETURNS TABLE (o_read int, o_due bigint, o_ref bigint, o_from_grp text, o_from_key bytea, o_name bytea, o_body bytea) STABLE LANGUAGE plpgsql AS $ids$
BEGIN
    RETURN QUERY SELECT r.n, 0::bigint, 0::bigint, ''::text, ''::bytea, listed.id, ''::bytea
        FROM json_to_recordset(p_reads) AS r (n int, "group" text, key text, "limit" int),
            LATERAL (SELECT e.id FROM gendac_entity_reply e WHERE e.grp = r."group" AND e.key = decode(r.key, 'base64') ORDER BY e.id LIMIT r."limit") listed;
END $ids$;

-- A plan that is made while a table is empty is still used in the next burst. So these three functions may neither scan a table nor sort,
-- and each of their statements has an order that only the right index gives. That is also why they write BETWEEN for an equality.
FOR v_setting IN SELECT format('%s = %s', name, value) FROM (VALUES
        ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off'), ('enable_sort', 'off'), ('enable_incremental_sort', 'off'),
        ('jit', 'off'), ('plan_cache_mode', 'force_generic_plan')
    ) AS wanted (name, value) WHERE current_setting(name, true) IS NOT NULL
LOOP
    EXECUTE 'ALTER FUNCTION gendac_entity_commit_v2(json, bytea, json) SET ' || v_setting;
    EXECUTE 'ALTER FUNCTION gendac_entity_read_v1(json) SET ' || v_setting;
    EXECUTE 'ALTER FUNCTION gendac_entity_ids_v1(json) SET ' || v_setting;
END LOOP;

-- For people: bytes as text, with octal escapes if they are not UTF-8.
CREATE OR REPLACE FUNCTION gendac_entity_text_v1(p bytea) RETURNS text LANGUAGE plpgsql STABLE AS $text$
BEGIN
    RETURN convert_from(p, 'UTF8');
EXCEPTION WHEN data_exception THEN
    RETURN encode(p, 'escape');
END $text$;

-- For people: a state without the header that has its version; NULL if it is not JSON. A zero character, which text cannot hold, becomes U+FFFD.
CREATE OR REPLACE FUNCTION gendac_entity_json_v1(p bytea) RETURNS json LANGUAGE plpgsql STABLE AS $json$
BEGIN
    IF substr(p, 1, 2) = decode('0076', 'hex') THEN
        p := substr(p, position(decode('0a', 'hex') IN p) + 1);
    END IF;
    RETURN regexp_replace(convert_from(p, 'UTF8'), $zero$(?<!\\)((?:\\\\)*\\u)0000$zero$, $by$\1fffd$by$, 'g')::json;
EXCEPTION WHEN data_exception THEN
    RETURN NULL;
END $json$;

IF to_regclass(v_here || 'gendac_entity_states') IS NULL THEN
    CREATE OR REPLACE VIEW gendac_entity_states AS
        SELECT grp, gendac_entity_text_v1(key) AS key, gendac_entity_json_v1(state) AS state, key AS key_bytes FROM gendac_entity;
END IF;

IF to_regclass(v_here || 'gendac_entity_messages') IS NULL THEN
    CREATE OR REPLACE VIEW gendac_entity_messages AS
        SELECT grp, gendac_entity_text_v1(key) AS key, from_grp, gendac_entity_text_v1(from_key) AS from_key, gendac_entity_text_v1(name) AS name,
            to_timestamp(nullif(due, 0) / 1e6) AS due, key AS key_bytes
        FROM gendac_entity_message;
END IF;
END $schema$
