import {
  envelopePrefix,
  headerPattern,
  keyedDigestBytes,
  maxHeaderBytes,
  reportPattern,
} from '@litebus/core/internal'
import { literal } from '../schema/names.ts'

/** SQL for `bodyDigest` of a message `m`, as it was first stored. */
export const storedDigest: string = `coalesce(m.body_digest,
  case when substring(m.body for ${String(envelopePrefix.length)}) = ${literal(envelopePrefix)}::bytea
    then substring(m.body for ${String(keyedDigestBytes)}) else sha256(m.body) end)`

/** SQL for `keyIdOf`. */
export function keyOfText(text: string): string {
  return `substring(left(${text}, ${String(maxHeaderBytes)}) from ${literal(`^${headerPattern}`)})`
}

/** The same for bytes, of which it reads only the header. */
export function keyOfBytes(bytes: string, start = '1'): string {
  return keyOfText(`encode(substring(${bytes} from ${start} for ${String(maxHeaderBytes)}), 'escape')`)
}

/** The key of a message `m`. The payload of a report follows its first line. */
export const keyOfMessage: string = keyOfBytes(
  'm.body',
  `case when m.contract_name ~ ${literal(reportPattern)} then position(decode('0a', 'hex') in m.body) + 1 else 1 end`,
)
