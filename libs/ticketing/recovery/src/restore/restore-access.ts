/**
 * Carries the owners, grants, row policies and publications of the shop's tables over a restore, which drops the tables.
 * Before that, they are noted as statements in a setting of the transaction. The trial of a restore runs the same
 * statements on its copy of the tables, so the plan knows which of them fail.
 */
import pg from 'pg';
import { selectObjects, type ShopObject } from '../backup/shop-objects.ts';

const { escapeIdentifier, escapeLiteral } = pg;

export interface AccessTransfer {
  readonly objects: readonly ShopObject[];
  /** The schema of the shop. */
  readonly from: string;
  /** The schema of the restored tables, which differs in a trial. */
  readonly to: string;
  /** It gets the tables in an empty database, if that role exists and the user may act as it. */
  readonly ownerInBackup: string;
}

/** Begins each line of output that names something which could not be kept. */
export const ACCESS_FAILURE = 'not kept: ';

/** The order of the statements. The sequence of a column can only follow its table to another owner. */
const STEPS = { owner: `CASE type WHEN 'TABLE' THEN 1 ELSE 2 END`, revoke: 3, grant: 4 };
const GRANTEE = `CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END`;

const OWNERS = `
  SELECT ${STEPS.owner} AS step, target, format('the owner %s of %s', owner::regrole, name) AS what,
    format('ALTER %s %s OWNER TO %s', type, target, owner::regrole) AS statement
  FROM objects`;

const GRANTS = `
  SELECT ${STEPS.grant}, target, format('the grant to %s on %s', ${GRANTEE}, name),
    format('GRANT %s ON %s TO %s %s', string_agg(privilege_type || of_column, ', '), granted_on, ${GRANTEE},
      CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
  FROM privileges GROUP BY target, name, granted_on, grantee, is_grantable`;

/** Without its policies, a grant would show more rows than before. */
const POLICIES = `
  SELECT ${STEPS.grant}, target, 'the row security of ' || name,
    format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY, %s FORCE ROW LEVEL SECURITY', target,
      CASE WHEN NOT relforcerowsecurity THEN 'NO' END)
  FROM objects JOIN pg_class ON pg_class.oid = relation WHERE relrowsecurity
  UNION ALL SELECT ${STEPS.grant}, target, format('the policy %s on %s', policyname, name),
    format('CREATE POLICY %I ON %s AS %s FOR %s TO %s %s %s', policyname, target, permissive, cmd,
      (SELECT string_agg(quote_ident(role), ', ') FROM unnest(roles) AS role),
      'USING (' || qual || ')', 'WITH CHECK (' || with_check || ')')
  FROM objects JOIN pg_policies ON type = 'TABLE' AND tablename = name AND quote_ident(schemaname)::regnamespace = namespace`;

/** Column lists and row filters are read through JSON, because servers before version 15 lack those columns. */
const PUBLICATIONS = `
  SELECT ${STEPS.grant}, target, format('%s in the publication %s', name, pubname),
    format('ALTER PUBLICATION %I ADD TABLE ONLY %s %s %s', pubname, target,
      (SELECT '(' || string_agg(quote_ident(attname), ', ') || ')' FROM pg_attribute
        WHERE attrelid = relation AND to_jsonb(member) -> 'prattrs' @> to_jsonb(attnum)),
      (SELECT 'WHERE (' || (to_jsonb(listed) ->> 'rowfilter') || ')' FROM pg_publication_tables AS listed
        WHERE listed.pubname = pg_publication.pubname AND tablename = name AND quote_ident(schemaname)::regnamespace = namespace))
  FROM objects JOIN pg_publication_rel AS member ON prrelid = relation JOIN pg_publication ON pg_publication.oid = prpubid`;

/**
 * A published table refuses updates without its replica identity. If that is an index which the backup lacks, it is
 * therefore created.
 */
const REPLICA_IDENTITIES = `
  SELECT ${STEPS.grant}, target, 'the replica identity of ' || name, coalesce(
    (SELECT format('CREATE UNIQUE INDEX IF NOT EXISTS %1$I ON %2$s %3$s; ALTER TABLE %2$s REPLICA IDENTITY USING INDEX %1$I',
        relname, target, substring(pg_get_indexdef(indexrelid) FROM ' USING .*'))
      FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid WHERE indrelid = relation AND indisreplident),
    format('ALTER TABLE %s REPLICA IDENTITY %s', target,
      CASE relreplident WHEN 'd' THEN 'DEFAULT' WHEN 'f' THEN 'FULL' ELSE 'NOTHING' END))
  FROM objects JOIN pg_class ON pg_class.oid = relation WHERE type = 'TABLE'`;

/** This comment marks the database of a public shop, which must stay public with a backup from before its mark. */
const PUBLIC_MARK = `
  SELECT ${STEPS.grant}, target, 'the mark of a public shop', format('COMMENT ON TABLE %s IS %L', target, mark)
  FROM objects, obj_description(relation, 'pg_class') AS mark WHERE name = 'schema_migrations' AND mark IS NOT NULL`;

/** What the backup has brought, and may have been withdrawn since. The privileges of an owner move to the next one. */
const REVOCATIONS = `
  SELECT ${STEPS.revoke}, target, 'the grants on ' || name,
    format('REVOKE ALL ON %s FROM %s CASCADE', granted_on, string_agg(DISTINCT ${GRANTEE}, ', '))
  FROM privileges WHERE grantee <> owner GROUP BY target, name, granted_on
  UNION ALL SELECT ${STEPS.revoke}, target, 'the policies on ' || name, format('DROP POLICY %I ON %s', polname, target)
  FROM objects JOIN pg_policy ON polrelid = relation
  UNION ALL SELECT ${STEPS.revoke}, target, 'the row security of ' || name,
    format('ALTER TABLE %s DISABLE ROW LEVEL SECURITY', target)
  FROM objects JOIN pg_class ON pg_class.oid = relation WHERE relrowsecurity`;

/** Defines `objects` and `privileges` for the queries above. `target` is the name of the restored object. */
function withObjectsIn(schema: string, { objects, to }: AccessTransfer): string {
  return `
    WITH objects AS (
      SELECT *, format('%I.%s', ${escapeLiteral(to)}, signature) AS target FROM (${selectObjects(schema, objects)}) AS found
    ), privileges AS (
      SELECT target, name, owner, regexp_replace(type, '.*VIEW', 'TABLE') || ' ' || target AS granted_on, of_column, item.*
      FROM objects, LATERAL (
        SELECT acl AS list, '' AS of_column
        UNION ALL SELECT attacl, format(' (%I)', attname) FROM pg_attribute WHERE attrelid = relation AND NOT attisdropped
      ) AS lists, aclexplode(list) AS item
    )`;
}

export function sqlToNoteAccess(transfer: AccessTransfer): string {
  const from = escapeLiteral(transfer.from);
  const to = escapeLiteral(transfer.to);
  const statements = [OWNERS, GRANTS, POLICIES, PUBLICATIONS, REPLICA_IDENTITIES, PUBLIC_MARK].join(' UNION ALL ');
  return `
    DO $note$ DECLARE noted json; owners regrole[]; each_owner regrole; BEGIN
      ${withObjectsIn(transfer.from, transfer)}
      SELECT (SELECT coalesce(json_agg(listed), '[]') FROM (${statements}) AS listed),
        ARRAY(SELECT owner FROM objects GROUP BY owner ORDER BY count(*) DESC) || ARRAY(
          SELECT oid FROM pg_roles WHERE rolname = ${escapeLiteral(transfer.ownerInBackup)}
            AND pg_has_role(oid, 'USAGE') AND has_schema_privilege(oid, ${from}, 'CREATE'))
      INTO noted, owners;
      PERFORM set_config('seatlog.access', noted::text, true);
      -- For the tables that do not exist at present.
      PERFORM set_config('seatlog.owner', coalesce(owners[1]::text, quote_ident(current_user)), true);
      -- A new owner needs this privilege, so the schema of a trial must grant it as that of the shop does.
      FOREACH each_owner IN ARRAY owners LOOP
        IF ${from} <> ${to} AND has_schema_privilege(each_owner::oid, ${from}, 'CREATE') THEN
          EXECUTE format('GRANT ALL ON SCHEMA %I TO %s', ${to}, each_owner);
        END IF;
      END LOOP;
    END $note$;
  `;
}

/** Prints a line that begins with `ACCESS_FAILURE` for each statement that PostgreSQL refuses. */
export function sqlToKeepAccess(transfer: AccessTransfer): string {
  return `
    ${sqlToSearchFirst(transfer.to)}
    DO $keep$ DECLARE task record; failures text[] := '{}'; BEGIN
      FOR task IN ${withObjectsIn(transfer.to, transfer)}, noted AS (
          SELECT * FROM json_to_recordset(current_setting('seatlog.access')::json)
            AS (step integer, target text, what text, statement text)
        )
        SELECT * FROM noted
        UNION ALL SELECT * FROM (${REVOCATIONS}) AS revocations WHERE target IN (SELECT target FROM noted)
        UNION ALL SELECT ${STEPS.owner}, target, 'the owner of ' || name,
          format('ALTER %s %s OWNER TO %s', type, target, current_setting('seatlog.owner'))
        FROM objects WHERE target NOT IN (SELECT target FROM noted)
        ORDER BY step, what
      LOOP
        BEGIN
          EXECUTE task.statement;
        EXCEPTION WHEN syntax_error_or_access_rule_violation OR unique_violation OR feature_not_supported THEN
          failures := failures || format('%s (%s)', task.what, SQLERRM);
        END;
      END LOOP;
      PERFORM set_config('seatlog.failures', failures::text, true);
    END $keep$;
    SELECT '${ACCESS_FAILURE}' || unnest(current_setting('seatlog.failures')::text[]);
  `;
}

/** Puts a schema in front of the user's own search path, which the script of pg_restore has emptied. */
export function sqlToSearchFirst(schema: string): string {
  return `
    SET LOCAL search_path TO DEFAULT;
    SELECT FROM set_config('search_path', ${escapeLiteral(escapeIdentifier(schema))} || ', ' || current_setting('search_path'), true);
  `;
}
