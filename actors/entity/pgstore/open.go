package pgstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity/storage"
)

// clusterRow is the name under which the table of units has the number of the schema's cluster, in the place of an epoch. No unit has that
// name. A row needs no change of the schema, which the members' role may not be allowed to make.
const clusterRow = "/cluster"

// A schemaState is what a schema says of itself before it is opened.
type schemaState struct {
	name    string // of the store
	schema  string // in which the search path has found the tables
	cluster sql.Null[int64]
	isUsed  bool            // a unit has opened it
	epoch   sql.Null[int64] // of the unit that asks

	isCurrent bool // it has the functions that the first schema lacks
	listsIDs  bool // the schema has the function for ReplyIDs
	mayStore  bool // the role has the grants without which no state can be stored
}

var errNoGrants = errors.New("the role may not store state: it needs INSERT and UPDATE on gendac_entity, and USAGE on the sequence gendac_entity_number")

// Open implements storage.Store. With a storage.Tenant, it refuses a schema of another cluster.
func (s *Store) Open(ctx context.Context, owner storage.Owner) (name string, err error) {
	tenant, hasTenant := storage.TenantOf(ctx)
	epoch, wasOpened := s.opened.Load(owner.Unit) // before the look, which another Open of the unit may overtake
	state, err := s.look(ctx, owner)
	if isMissing(err) {
		state, err = s.create(ctx, owner, tenant, err)
	}
	if err == nil && tenant.Expects != "" && state.name != tenant.Expects { // the unit refuses it, and nothing in it changes
		return state.name, nil
	}
	if err == nil && hasTenant && state.isFreeFor(tenant) {
		state, err = s.adopt(ctx, owner, tenant)
	}
	switch {
	case err != nil:
		return "", harmless(err)
	case hasTenant && state.cluster.V != tenant.Cluster:
		return "", state.refusal(tenant)
	case !state.mayStore && !s.hasOpened.Load(): // a running member that loses a grant goes on reading
		return "", harmless(errNoGrants)
	}
	s.isCurrent.Store(state.isCurrent)
	s.listsIDs.Store(state.listsIDs)
	if wasOpened && state.epoch.V < epoch.(int64) {
		s.opened.Delete(owner.Unit)
		return "", fmt.Errorf("%w: the unit %s had opened it under the epoch %d, and it has the epoch %d", storage.ErrWentBack, owner.Unit, epoch, state.epoch.V)
	}
	var opened string
	err = s.use(ctx, func(conn *sql.Conn) error {
		return conn.QueryRowContext(ctx, `SELECT gendac_entity_open_v1($1, $2)
			WHERE ($3::bigint = 0 OR EXISTS (SELECT FROM gendac_entity_unit WHERE unit = $4 AND epoch = $3::bigint FOR KEY SHARE)) AND `+durably,
			owner.Unit, int64(owner.Epoch), tenant.Cluster, clusterRow).Scan(&opened)
	})
	if err != nil {
		return "", harmless(err)
	}
	s.opened.Store(owner.Unit, int64(owner.Epoch))
	s.hasOpened.Store(true)
	return opened, nil
}

func isMissing(err error) bool {
	return sqlState(err) == undefinedTable || errors.Is(err, sql.ErrNoRows)
}

func (s *Store) look(ctx context.Context, owner storage.Owner) (schemaState, error) {
	var state schemaState
	err := s.use(ctx, func(conn *sql.Conn) error {
		return conn.QueryRowContext(ctx, `SELECT name,
				(SELECT relnamespace::regnamespace::text FROM pg_class WHERE oid = 'gendac_entity_store'::regclass),
				(SELECT epoch FROM gendac_entity_unit WHERE unit = $1),
				EXISTS (SELECT FROM gendac_entity_unit),
				(SELECT epoch FROM gendac_entity_unit WHERE unit = $2),
				coalesce(has_function_privilege(to_regproc('gendac_entity_commit_v2'), 'EXECUTE')
					AND has_function_privilege(to_regproc('gendac_entity_read_v1'), 'EXECUTE'), false),
				coalesce(has_function_privilege(to_regproc('gendac_entity_ids_v1'), 'EXECUTE'), false),
				coalesce(has_sequence_privilege(to_regclass('gendac_entity_number'), 'USAGE, UPDATE')
					AND has_any_column_privilege(to_regclass('gendac_entity'), 'INSERT')
					AND has_any_column_privilege(to_regclass('gendac_entity'), 'UPDATE'), true)
			FROM gendac_entity_store WHERE `+onPrimary,
			clusterRow, owner.Unit).Scan(&state.name, &state.schema, &state.cluster, &state.isUsed, &state.epoch, &state.isCurrent, &state.listsIDs, &state.mayStore)
	})
	if err != nil {
		return schemaState{}, err
	}
	return state, nil
}

// create makes the tables, unless the cluster has used them before: then they are being restored, or the connection goes elsewhere.
func (s *Store) create(ctx context.Context, owner storage.Owner, tenant storage.Tenant, missing error) (schemaState, error) {
	if tenant.Expects != "" {
		return schemaState{}, fmt.Errorf("the tables of %s are missing: restore them, or check the database, the search_path and the grants: %w", tenant.Expects, missing)
	}
	created := s.use(ctx, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, schema)
		return err
	})
	state, err := s.look(ctx, owner)
	if err != nil && created != nil {
		err = fmt.Errorf("cannot create the tables; run pgstore.Schema as a role that may: %w", created)
	}
	return state, err
}

// isFreeFor reports whether a cluster may make the schema its own. One that has data and names no cluster goes to the cluster
// that has used it.
func (state schemaState) isFreeFor(tenant storage.Tenant) bool {
	return !state.cluster.Valid && (!state.isUsed || slices.Contains(tenant.Knows, state.name))
}

func (s *Store) adopt(ctx context.Context, owner storage.Owner, tenant storage.Tenant) (schemaState, error) {
	err := s.use(ctx, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, `INSERT INTO gendac_entity_unit VALUES ($1, $2) ON CONFLICT DO NOTHING`, clusterRow, tenant.Cluster)
		return err
	})
	if err != nil {
		return schemaState{}, err
	}
	return s.look(ctx, owner)
}

// refusal names the statement that hands the schema over. It resets all epochs, which fences the former cluster.
func (state schemaState) refusal(tenant storage.Tenant) error {
	return fmt.Errorf("%w: the schema %[2]s belongs to another cluster. Give this one a schema of its own, alone in its search_path. "+
		"To hand %[2]s over, run: BEGIN; DELETE FROM %[2]s.gendac_entity_unit; INSERT INTO %[2]s.gendac_entity_unit VALUES ('%[3]s', %[4]d); COMMIT;",
		storage.ErrUnavailable, state.schema, clusterRow, tenant.Cluster)
}
