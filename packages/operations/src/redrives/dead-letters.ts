import { InvalidOperationError } from '@litebus/core'
import type { Approval, RedrivePlan, RedriveRequest } from '@litebus/redrive'
import { readRequest } from '../arguments.ts'
import { withSelection } from '../audit.ts'
import { describeNote } from '../notes/describe.ts'
import type { Note } from '../notes/note.ts'
import type { Operations, Narrowing } from '../operations-type.ts'
import type { Context } from '../options.ts'
import { readUsers, refusalOfRole } from './guard.ts'
import { openRedrive } from './places.ts'
import { noteOnPauses } from './redrive.ts'

/** Creates the redrive of a storage. It looks up the users for the guard before each change. */
export function createDeadLetters(context: Context): Pick<Operations, 'deadLetters' | 'redriveRefusal'> {
  const { places, credentials, words, logger } = context
  const said = (notes: readonly Note[]): string[] => notes.map((one) => describeNote(one, words))
  const open = <T extends object>({ selection, ...filter }: T & Narrowing) => ({
    filter,
    ...openRedrive(context, selection && readRequest('selection', selection)),
  })
  const openToChange = async <T extends { readonly approval: Approval }>(plan: RedrivePlan, options: T) => {
    const onBroker = plan.groups.filter(({ place }) => places.some(({ name }) => name === place))
    if (onBroker.length > 0 && credentials === undefined)
      throw new InvalidOperationError(
        "expected the application's broker user, found none: set credentials.application. Nothing of this plan was changed",
      )
    const users = await readUsers(context)
    if (onBroker.length < plan.groups.length && users.refusal !== undefined)
      throw new InvalidOperationError(
        `${describeNote(users.refusal, words)}. Nothing of this plan was changed`,
      )
    const { selection, ...request }: RedriveRequest & Narrowing = plan.request
    const { redrive } = openRedrive(context, selection, users)
    return { redrive, given: [{ ...plan, request }, withSelection(options, plan, selection)] as const }
  }
  return {
    deadLetters: {
      async groups(given = {}) {
        const { redrive, filter, notes } = open(given)
        const overview = await redrive.groups(filter)
        return { ...overview, notes: [...overview.notes, ...said(notes)] }
      },
      async list(given = {}) {
        const { redrive, filter, notes } = open(given)
        const letters = await redrive.list(filter)
        for (const line of said(notes)) logger.warn(line)
        return letters
      },
      async plan(given = {}) {
        const { redrive, filter, notes } = open(given)
        const plan = await redrive.plan(filter)
        return {
          ...plan,
          request: { ...plan.request, ...(given.selection && { selection: given.selection }) },
          notes: [...plan.notes, ...said([...notes, ...(await noteOnPauses(context, plan))])],
        }
      },
      execute: (...call) => openToChange(...call).then(({ redrive, given }) => redrive.execute(...given)),
      purge: (...call) => openToChange(...call).then(({ redrive, given }) => redrive.purge(...given)),
    },
    async redriveRefusal() {
      const refusal = await refusalOfRole(context)
      return refusal && describeNote(refusal, words)
    },
  }
}
