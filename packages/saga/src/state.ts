/* The state of an instance as bytes. */
import { isLiteBusError, jsonSerializer, PayloadError, type MessageContract } from '@litebus/core'
import type { SagaRecord } from '@litebus/core/adapter'
import { createContractRegistry, jsonLosses, jsonRefusals, storedValueLosses } from '@litebus/core/internal'
import { notJson } from '@litebus/processing/internal'
import type { Definition } from './options.ts'
import { Refusal } from './refusal.ts'

/** Both methods throw a {@link Refusal} that names the cause. */
export interface StateCodec {
  /** Upcasts and validates. */
  decode(record: Pick<SagaRecord, 'version' | 'body'>): Promise<unknown>
  /** Refuses a state that the next step could not read or, with `isStrict`, would not get as it is. */
  encode(state: unknown, isStrict: boolean): Promise<Uint8Array>
}

/** Creates the codec of a saga. */
export function createStateCodec({ name, state: contract, maxStateBytes }: Definition): StateCodec {
  const registry = createContractRegistry([contract])
  const checked = async <T>(which: string, work: () => Promise<T>): Promise<T> =>
    work().catch((error: unknown) => {
      if (!isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
      throw new Refusal(
        'SAGA_STATE_INVALID',
        `the ${which} state of saga ${name} is invalid: ${error.message}`,
      )
    })
  return {
    decode: ({ version, body }) =>
      checked('stored', async () => {
        if (body === undefined)
          throw new PayloadError(
            'expected a state, found it deleted; end the instance, and purge this message',
          )
        if (version > contract.version)
          throw new Refusal(
            'SAGA_STATE_NEWER',
            `expected state of saga ${name} in version ${String(contract.version)} or older, found version ${String(version)}; deploy the newer release`,
            { releaseWaitMs: Infinity },
          )
        return (await registry.decode(name, version, body)).message
      }),
    encode: (state, isStrict) =>
      checked('returned', async () => {
        const body = serialize(contract, state)
        if (body.byteLength > maxStateBytes)
          throw new Refusal(
            'SAGA_STATE_TOO_LARGE',
            `expected state of saga ${name} of at most ${String(maxStateBytes)} bytes, found ${String(body.byteLength)}; keep lists in a table, or raise maxStateBytes`,
          )
        const { schema, serializer } = contract
        const decoded = (schema ?? serializer) && (await registry.decode(name, contract.version, body))
        if (!isStrict || serializer !== undefined) return body
        const losses =
          decoded === undefined
            ? jsonLosses(state)
            : await storedValueLosses(contract, state, {
                text: Buffer.from(body).toString(),
                received: decoded.message,
              })
        if (losses.length > 0) throw notJson('a value', losses)
        return body
      }),
  }
}

function serialize({ serializer }: MessageContract<unknown>, state: unknown): Uint8Array {
  if (state === undefined)
    throw new PayloadError('expected the next state, found nothing; return it from the step')
  if (serializer !== undefined) return serializer.serialize(state)
  try {
    return jsonSerializer.serialize(state)
  } catch (cause) {
    throw notJson('a value', jsonRefusals(state, cause))
  }
}
