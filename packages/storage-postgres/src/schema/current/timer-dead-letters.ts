import type { Names } from '../../sql/names.ts'
import { leasingSettings } from './function-parts.ts'
import { membersOf } from './json-members.ts'

/** True for a dead letter whose key is from `timerOrderingKey`. SQL cannot compute the UUID of a long key, so lengths decide there. */
function hasTimerKey({ inbox }: Names, letter: string): string {
  return `exists (select from ${inbox.message} m, ${membersOf(inbox, 'm.metadata')} members,
      concat('"unique:', m.contract_name, ':', substr(members ->> 'topic', 2)) readable
    where m.seq = ${letter}.seq and starts_with(m.ordering_key, 'unique:')
      and (to_json(m.ordering_key)::text = readable collate "C" or (octet_length(readable) > 514 and length(m.ordering_key) = 43)))`
}

/** Lets the successor of a failed unique job run. A trigger, so that it applies whoever writes the dead letter. */
export function unblockTimerFunction(names: Names): string {
  return `create or replace function ${names.fn('timer_unblock')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  new.blocks := not ${hasTimerKey(names, 'new')};
  return new;
end $litebus$`
}
