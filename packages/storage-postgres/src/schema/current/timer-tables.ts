/** The `fired_at` of a recurring timer. Packages of version 3 neither fire nor delete such a row, so they cannot end its series. */
export const recurring = "'infinity'::timestamptz"
/** The condition for timers that will fire. */
export const isPending: string = `(fired_at is null or fired_at = ${recurring})`

/** Names a timer in its firings, if it can have several at once. */
export function ownerOf(key: string, contract: string, tenant: string): string {
  return `sha256(convert_to(json_build_array(${key}, ${contract}, ${tenant})::text, 'UTF8'))`
}
