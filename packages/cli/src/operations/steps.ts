import type { MessageDetails, StepSummary, Operations } from '@litebus/operations'
import { commandLine, type Flags } from '../command-line.ts'
import { plain, table, type Column, type Terminal } from '../terminal.ts'
import { timeOf } from './invocation.ts'
import { stateOf } from './message-columns.ts'

const columns: readonly Column<StepSummary>[] = [
  { title: 'step', value: ({ name }) => name },
  {
    title: 'started',
    value: ({ startedAt, isStartUnknown }) => timeOf(isStartUnknown ? undefined : startedAt),
  },
  { title: 'ended', value: ({ endedAt }) => timeOf(endedAt) },
  { title: 'state', value: ({ text }) => text },
  { title: 'waits for', value: ({ waitsFor = '-' }) => waitsFor },
  { title: 'stepId', value: ({ stepId = '' }) => stepId, isOptional: true },
]

/** The warning that goes with stepIds which may be wrong. */
export const unknownHandlerName =
  'Warning: no running instance reports the name of this handler. If the handler has the option name, these stepIds are wrong: start the service, and repeat this command.'

/** What the steps of a workflow have stored. */
export type StepValues = Awaited<ReturnType<Operations['stepValues']>>

/** The lines of `show` for the steps of a workflow. A table would cut errors and values off. */
export function stepLines(shown: MessageDetails & { values?: StepValues }, terminal: Terminal): string[] {
  const { steps, assumesHandlerName, values = [] } = shown
  if (steps === undefined) return []
  const details = [
    ...(assumesHandlerName ? [unknownHandlerName] : []),
    ...steps.flatMap(({ name, error, attempts = [], children = [] }) => [
      ...attempts.flatMap(({ endedAt, failureCode, error: text }) =>
        failureCode === undefined
          ? []
          : `failed attempt of ${name}: ${failureCode} at ${timeOf(endedAt)}${text ? `: ${text}` : ''}`,
      ),
      ...(error ? [`error of ${name}: ${error}`] : []),
      ...children
        .filter(({ state }) => state === 'parked')
        .map((child) => `child of ${name}: ${child.id} (${stateOf(child)})`),
    ]),
    ...values.map(({ step, text }) => `value of ${step}: ${text}`),
  ]
  return ['', table(steps, columns, terminal), ...details.map((line) => plain(line))]
}

/** The commands that send the signals for which a workflow waits. */
export function signalCommands({ message, steps = [] }: MessageDetails, scope: Flags): string[] {
  return steps
    .flatMap(({ signals = [] }) => signals)
    .map((signal) =>
      commandLine('signal', message.id, {
        signal,
        file: 'FILE',
        contracts: 'MODULE',
        reason: 'TEXT',
        ...scope,
      }),
    )
}
