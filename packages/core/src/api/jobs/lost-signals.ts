/*
 * A signal that its job has not received by its end becomes a dead letter. A store cannot decrypt a signal, so the body of that
 * letter is the signal's payload if it is in clear text, and otherwise its whole stored value, which the cipher unpacks.
 */
import type { Failure } from '../../policies/failure.ts'

/** The contract name of such a dead letter is this prefix, followed by the name of the signal. */
export const lostSignalPrefix = 'litebus.signal:'

/** The failure of such a dead letter. */
export const signalNotReceived: Failure & { readonly text: string } = {
  category: 'UNKNOWN',
  code: 'SIGNAL_NOT_RECEIVED',
  text: 'The job has ended without receiving this signal, although its sender was told "sent". Deal with the missed signal by hand, and then purge this message. Its causation id is the id of the job',
}

/** The payload in the decrypted value of a signal. */
export function payloadOfSignal(value: string): Uint8Array {
  return Buffer.from((JSON.parse(value) as { readonly body: string }).body, 'base64')
}
