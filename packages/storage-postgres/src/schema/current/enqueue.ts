import { headerBounds, sqlRequestFacts, sqlRequests, storeLimits } from '@litebus/core/internal'
import { dollarQuoted, literal, type Names } from '../../sql/names.ts'
import { laneIdSql, priorityCodes, utf16Length } from '../../sql/stored-message.ts'
import { block, sql } from './blocks.ts'
import { serverStart } from './check-server.ts'

/** The default of `maxMessageBytes`. */
const maxPayloadBytes = 4 * 1024 * 1024
const maxUniqueKeyLength = 500
const maxContractLength = 200 - sqlRequests.prefix.length
const group = literal(sqlRequests.group)
const requestContract = `${literal(sqlRequests.prefix)} || contract`

/** The types of the parameters, as `oidvectortypes` prints them. */
export const enqueueTypes =
  'text, json, integer, text, text, text, timestamp with time zone, text, json, json'

function parameters(json: 'json' | 'jsonb'): string {
  return `contract text, payload ${json}, version integer default null, ordering_key text default null,
  idempotency_key text default null, tenant_id text default null, run_at timestamptz default null,
  correlation_id text default null, headers ${json} default null, options ${json} default null`
}

/** The functions that applications call. `name` is that of the first. */
export function enqueueFunctions(names: Names, name = 'enqueue'): readonly string[] {
  return [enqueueFunction(names, name), jsonbFunction(names, name)]
}

/**
 * An overload would make untyped arguments ambiguous, and also `grant execute on function enqueue`. This function runs as its
 * caller, who therefore needs that grant.
 */
function jsonbFunction(names: Names, name: string): string {
  return sql`
    create or replace function ${names.fn('enqueue_jsonb')}(${parameters('jsonb')}) returns uuid
    language plpgsql volatile
    as $litebus$
    begin
      return ${names.fn(name)}(contract, payload::json, version, ordering_key, idempotency_key, tenant_id, run_at,
        correlation_id, headers::json, options::json);
    end $litebus$`
}

/**
 * Stores a request, which a worker passes to `send` or `publish`: routes, schemas
 * and middleware exist only there. Triggers and grants depend on it, so no migration may drop it or change its parameters.
 */
function enqueueFunction(names: Names, name: string): string {
  return sql`
    create or replace function ${names.fn(name)}(${parameters('json')}) returns uuid
    language plpgsql volatile security definer set search_path = pg_catalog, pg_temp
    as $litebus$
    declare
      v_message_id uuid := ${uuidV7};
      v_priority text := options->>'priority';
      v_unique_key text := options->>'uniqueKey';
      v_keeps_first boolean := options->>'idempotencyMode' is not distinct from 'keepFirst';
    begin
      ${checkArguments}
      ${warnIfUnlisted(names)}
      ${warnIfUnversioned(names)}
      ${checkSequence(names)}
      ${appendRequest(names)}
      return v_message_id;
    end $litebus$`
}

/**
 * Creates or replaces those functions. If the application has an `enqueue` in the same schema, whose calls would become
 * ambiguous, a new function is named `litebus_enqueue`. An installed one keeps its name.
 */
export function installEnqueue(names: Names): string {
  const [usual, other] = [names.fn('enqueue'), names.fn('litebus_enqueue')]
  const isInstalled = (name: string): string =>
    `pg_catalog.to_regprocedure(${literal(`${name}(${enqueueTypes})`)}) is not null`
  const install = (definition: string): string =>
    `  execute replace(${dollarQuoted('definition', definition)}, ${literal(`${usual}(`)}, v_name || '(');`
  return `do ${dollarQuoted(
    'enqueue',
    `declare
  v_name text := case when ${isInstalled(other)}
    or not ${isInstalled(usual)}
      and exists (select from pg_catalog.pg_proc where pronamespace = ${literal(names.schema)}::regnamespace and proname = ${literal(`${names.prefix}enqueue`)})
    then ${literal(other)} else ${literal(usual)} end;
begin
${enqueueFunctions(names).map(install).join('\n')}
end`,
  )}`
}

/** PostgreSQL has `uuidv7()` only from version 18. */
const uuidV7 = `(lpad(to_hex((date_part('epoch', clock_timestamp()) * 1000)::bigint), 12, '0') || '7' || substr(gen_random_uuid()::text, 16))::uuid`

function lengthFault(name: string, min: number, max: number, value = name): string {
  const range = (between: string): string => `${String(min)} ${between} ${String(max)}`
  return sql`
    when ${utf16Length(`left(${value}, ${String(max + 1)})`)} not between ${range('and')}
      then '${name} of ${range('to')} characters, found ' || case when ${value} = '' then 'empty text; pass null instead' else 'more; shorten or hash it' end`
}

function sizeFault(name: string, max: number): string {
  return sql`
    when octet_length(${name}::text) > ${String(max)}
      then '${name} of at most ${String(max)} bytes, found ' || octet_length(${name}::text) || '; send a reference instead'`
}

const checkArguments = block(
  {
    name: 'check_arguments',
    purpose: 'Errors quote no value, since keys and payloads can be personal data.',
    variables: ['v_expected text'],
  },
  sql`
    v_expected := case
      when contract is null then 'contract, found null; pass a name from fromSql'
      when contract collate "C" !~ '^[!-~]{1,${String(maxContractLength)}}$'
        then 'contract of 1 to ${String(maxContractLength)} printable ASCII characters without spaces, found other text; pass a name from fromSql'
      when payload is null then 'payload, found null; pass a JSON value, such as {}'
      ${sizeFault('payload', maxPayloadBytes)}
      when version < 1 then 'version to be a positive integer, found ' || version
      ${lengthFault('ordering_key', 1, storeLimits.keyLength)}
      ${lengthFault('idempotency_key', 1, storeLimits.keyLength)}
      ${lengthFault('tenant_id', 0, storeLimits.tenantLength)}
      ${lengthFault('correlation_id', 1, storeLimits.keyLength)}
      when run_at not between '1800-01-01Z' and '2150-01-01Z' then 'run_at between the years 1800 and 2150, found another time; pass null to send at once'
      ${sizeFault('headers', headerBounds.maxTotalBytes)}
      when json_typeof(headers) <> 'object' or jsonb_path_match(headers::jsonb, 'strict $.*.type() != "string"', '{}', true)
        then 'headers to be an object of strings, found another value; cast each value to text'
      when json_typeof(options) <> 'object' then 'options to be an object, found another value'
      when options::jsonb - 'priority' - 'uniqueKey' - 'idempotencyMode' <> '{}'
        then 'options with only priority, uniqueKey and idempotencyMode, found another member'
      when options->>'idempotencyMode' not in ('returnExisting', 'keepFirst')
        then 'options.idempotencyMode to be returnExisting or keepFirst, found another value'
      when v_priority not in ('high', 'normal', 'low') then 'options.priority to be high, normal or low, found another value'
      ${lengthFault('options.uniqueKey', 1, maxUniqueKeyLength, 'v_unique_key')}
      when v_unique_key is not null and coalesce(ordering_key, idempotency_key) is not null
        then 'options.uniqueKey without ordering_key and idempotency_key, found both; keep one'
    end;
    if v_expected is not null then
      raise invalid_parameter_value using message = 'enqueue expected ' || v_expected;
    end if;`,
)

function warnIfUnlisted({ subscription }: Names): string {
  return block(
    {
      name: 'warn_if_unlisted',
      purpose:
        'A trigger may be deployed before its service, so this is no error. It warns once per transaction.',
    },
    sql`
      if current_setting('litebus.warned_of_contract', true) is distinct from 'on'
        and not exists (select from ${subscription} s where s.contract_name = ${requestContract} and s.group_name = ${group}) then
        perform set_config('litebus.warned_of_contract', 'on', true);
        raise warning 'enqueue expected a contract that the service lists in fromSql, found %; the request waits for a release that lists it', contract;
      end if;`,
  )
}

function warnIfUnversioned({ streamNote }: Names): string {
  return block(
    {
      name: 'warn_if_unversioned',
      purpose:
        'Version 1 is right for an old trigger, and wrong for a new one. It warns once per transaction.',
      variables: ['v_current bigint'],
    },
    sql`
      if version is null and current_setting('litebus.warned_of_version', true) is distinct from 'on' then
        select n.value into v_current from ${streamNote} n
        where n.stream = ${requestContract} and n.fact = ${literal(sqlRequestFacts.version)};
        if v_current > 1 then
          perform set_config('litebus.warned_of_version', 'on', true);
          raise warning 'enqueue expected a version for %, found none; the payload is read as version 1, although the current one is %', contract, v_current
            using hint = 'Pass the version of the payload, even if it is 1.';
        end if;
      end if;`,
  )
}

function checkSequence({ inbox }: Names): string {
  const setting = literal(`litebus.checked_server_${inbox.lockSeed.replace('-', '_')}`)
  return block(
    {
      name: 'check_sequence',
      purpose:
        'A sequence that a switch-over left behind would reorder the key. It is read once per session.',
    },
    sql`
      if ordering_key is not null and ${inbox.fn('check_server')}(current_setting(${setting}, true)) <> '' then
        perform set_config(${setting}, ${serverStart}, false);
      end if;`,
  )
}

/** The ids of the requests with one idempotency key share their first half, and ascend; see `lease/sql-requests.ts`. */
function requestId({ inbox }: Names): string {
  return sql`
    case when idempotency_key is null then ${uuidV7} else
      (overlay(left(encode(sha256(convert_to(array[contract, m.tenant, idempotency_key]::text, 'UTF8')), 'hex'), 16) placing '8' from 13)
        || '8' || lpad(to_hex(nextval(${literal(inbox.sequence)}::regclass)), 15, '0'))::uuid end`
}

function appendRequest(names: Names): string {
  const { inbox } = names
  return block(
    {
      name: 'append_request',
      purpose:
        'The worker applies the idempotency key, so a bulk insert takes no locks. The source id is that of the message.',
      variables: ['v_answer text'],
    },
    sql`
      select ${inbox.fn('append_one_full')}(
        p_id => ${requestId(names)},
        p_contract => ${requestContract}, p_version => coalesce(version, 1), p_group_name => ${group}, p_tenant => m.tenant,
        p_body => convert_to(json_build_object('payload', payload, 'idempotencyKey', idempotency_key,
          'runAt', ceil(extract(epoch from run_at) * 1000), 'priority', v_priority, 'uniqueKey', v_unique_key,
          'keepsFirst', v_keeps_first, 'lacksVersion', version is null)::text, 'UTF8'),
        p_metadata => json_strip_nulls(json_build_object('group', ${group}, 'correlationId', correlation_id,
          'headers', headers::jsonb, 'sourceId', v_message_id, 'priority', nullif(v_priority, 'normal')))::text,
        p_correlation_id => correlation_id, p_source_id => v_message_id::text, p_ordering_key => m.ordering_key,
        p_lane => ${laneIdSql(group)},
        p_trace => null, p_causation_id => null, p_key => null, p_at => null, p_after => null,
        p_priority => (case v_priority when 'high' then ${String(priorityCodes.high)} when 'low' then ${String(priorityCodes.low)} end)::smallint,
        p_given => false, p_turn => false)
      into v_answer from (select coalesce(tenant_id, ''), ordering_key) m (tenant, ordering_key);
      -- The row was skipped. Its id is new, so its sequence number is taken.
      if v_answer like '%:' then
        raise exception using errcode = 'LB004', message = 'the sequence of the inbox is behind its table', hint = 'Run litebus migrate.';
      end if;`,
  )
}
