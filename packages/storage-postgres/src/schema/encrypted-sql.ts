import {
  unplacedMessages,
  envelopePrefix,
  keyedDigestBytes,
  maxHeaderBytes,
  reportPattern,
  wrapperStart,
} from '@litebus/core/internal'
import { literal, type AxisNames } from '../sql/names.ts'
import { membersOf } from './current/json-members.ts'

/** The metadata is not parsed, since PostgreSQL refuses some JSON escapes. A header could have the same name. */
const inputDigest = `decode(substring(split_part(m.metadata, '"headers":', 1) from '"inputDigest":"([0-9a-f]+)"'), 'hex')`

/** SQL for the `sortedDigest` of a message `m`, or null. */
export const sortedDigest = `substring(split_part(m.metadata, '"headers":', 1) from '"sortedDigest":"([^"]+)"')`

/** SQL for the `inputDigest` of a message `m`, or else the `bodyDigest` of the body that was first stored. */
export const storedDigest: string = `coalesce(m.body_digest, ${inputDigest},
  ${digestOfBody('m')})`

/** SQL for the `bodyDigest` of the column `body` of a row. */
export function digestOfBody(row: string): string {
  return `case when substring(${row}.body for ${String(envelopePrefix.length)}) = ${literal(envelopePrefix)}::bytea
    then substring(${row}.body for ${String(keyedDigestBytes)}) else sha256(${row}.body) end`
}

/** SQL for `keyIdOf`, without its regular expression, which is too slow for a whole table. */
export function keyOfText(text: string): string {
  return `case when starts_with(${text}, ${literal(envelopePrefix)}) then nullif(split_part(${text}, '~', 3), '') end`
}

/** The same for bytes, of which it reads only the header. */
export function keyOfBytes(bytes: string, start = '1'): string {
  return keyOfText(`encode(substring(${bytes} from ${start} for ${String(maxHeaderBytes)}), 'escape')`)
}

const reportLineBytes = `case when m.contract_name ~ ${literal(reportPattern)} then position(decode('0a', 'hex') in m.body) end`

const wrapperBytes = `case when m.contract_name = ${literal(unplacedMessages.contract)}
  and substring(m.body for ${String(wrapperStart.length)}) = ${literal(wrapperStart)}::bytea then ${String(wrapperStart.length)} end`

/** The key of a message `m`. The payload of a report follows its first line. */
export const keyOfMessage: string = keyOfBytes(
  'm.body',
  `coalesce(${reportLineBytes}, ${wrapperBytes}, 0) + 1`,
)

/** The key of the error text or result in a report `m`. */
export function keyOfOutcome(axis: AxisNames): string {
  // Any bytes but NUL are valid LATIN1, and a key id is ASCII.
  return `(select ${keyOfText('o.text')}
    from substring(m.body for ${reportLineBytes}) line,
      ${membersOf(axis, "case when position(decode('00', 'hex') in line) = 0 then convert_from(line, 'LATIN1') end")} report,
      ltrim(coalesce(report ->> 'result', ${membersOf(axis, "report ->> 'failure'")} ->> 'text'), '"') o(text)
    where m.contract_name ~ ${literal(reportPattern)})`
}

/** True for a message `m` that needs a key. Until it has succeeded, that includes the keys of its steps and signals. */
export function needsKey(axis: AxisNames, key: string): string {
  const inSteps =
    axis.step &&
    `case when m.has_steps then not exists (select from ${axis.done} e where e.seq = m.seq offset 0) and exists (
      select from ${axis.step} s where s.id = m.id and ${keyOfText(`substr(s.value, 1, ${String(maxHeaderBytes)})`)} = ${key} offset 0) end`
  return `coalesce(${keyOfMessage} = ${key} or ${keyOfOutcome(axis)} = ${key} or ${inSteps ?? 'false'}, false)`
}

/** The same for an instance of a saga. */
export function sagaNeedsKey(row: string, key: string): string {
  return `(${keyOfBytes(`${row}.body`)} = ${key} or ${key} in (select json_array_elements_text(${row}.progress -> 'keptKeys')))`
}
