import type { NewMessage, VersionUse } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'

/** The contract version of each stored payload and result. */
export function versionUsesOf(
  timers: readonly NewMessage[],
  inbox: AxisState,
  outbox: AxisState,
): VersionUse[] {
  const use = (
    place: VersionUse['place'],
    { contractName, contractVersion }: Pick<NewMessage, 'contractName' | 'contractVersion'>,
  ): VersionUse => ({ contractName, contractVersion, place, count: 1 })
  return [
    ...timers.map((message) => use('timers', message)),
    ...[...outbox.byId.values()].flatMap(({ message }) =>
      message.body.length > 0 ? use('outbox', message) : [],
    ),
    ...[...inbox.byId.values()].flatMap(
      ({ place, message, result = '', resultVersion = message.contractVersion }) => {
        if (place === 'done')
          return result === '' ? [] : use('results', { ...message, contractVersion: resultVersion })
        return {
          ...use(place === 'dead' ? 'deadLetters' : 'unfinished', message),
          group: message.group ?? defaultGroup,
        }
      },
    ),
  ]
}
