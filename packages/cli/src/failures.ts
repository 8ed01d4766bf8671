/* Explains why a command has failed. The advice of a storage is written for the application, and can be wrong for an operator. */
import type { Command } from 'commander'
import { isLiteBusError } from '@litebus/core'
import { hasCondition } from '@litebus/processing/internal'
import { otherInstallations, unselectedInstallations } from './catalog.ts'
import type { Settings } from './settings.ts'
import { openStorage } from './storages.ts'

/** The lines for an error that is no usage error. `text` is its message. */
export async function explainFailure(
  error: unknown,
  text: string,
  { command, settings }: { readonly command: Command | undefined; readonly settings: Settings },
): Promise<string[]> {
  const hint = await otherInstallations(settings)
  if (hint !== undefined) {
    const elsewhere = `${hint.problem} ${hint.remedy}`
    // The storage advises a migration, which would create a second, empty schema beside that of the service.
    const lacksService =
      command?.name() !== 'migrate' &&
      isLiteBusError(error) &&
      error.reason === 'notInstalled' &&
      (await unselectedInstallations(settings)) !== undefined
    return lacksService ? [elsewhere] : [text, elsewhere]
  }
  // Each change of an operator is audited with a reason. A grant would let everybody who only inspects make it.
  const isChange = command?.options.some((option) => option.name() === 'reason') === true
  return isChange && (await isDenied(error, settings))
    ? [
        'The database role lacks a privilege for this change: connect as the operator role. If this is that role, litebus doctor names what it lacks',
      ]
    : [text]
}

async function isDenied(error: unknown, settings: Settings): Promise<boolean> {
  // The settings themselves may be what has failed.
  await using storage = await openStorage(settings).catch(() => undefined)
  return storage !== undefined && hasCondition(storage.inbox, error, 'denied')
}
