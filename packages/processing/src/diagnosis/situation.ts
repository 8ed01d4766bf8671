import type {
  Axis,
  ControlChange,
  ControlLog,
  LimitHold,
  LimitReader,
  ServiceInstance,
  LiveInstance,
  OperationsStore,
  ProcessorReport,
  StepLimitReport,
  TimerState,
  TimerStore,
} from '@litebus/core/adapter'
import { describeScope, hasAnyLimit } from '@litebus/core/internal'

/** Ready work that nobody has taken for this long is stalled. */
export const overdueMs = 60_000
/** So is work that has waited this long for handlers that do not end. */
export const standstillMs = 300_000

/** The parts of a storage that say why work waits. */
export interface SituationSource {
  /** Its queries. */
  readonly store: Pick<OperationsStore, 'system' | 'instances' | 'backlogs'>
  /** Its holds and tickets. */
  readonly storage: { readonly inbox: { readonly limits: Pick<LimitReader, 'holdOf' | 'ticketOf'> } }
  /** Its pauses. */
  readonly control: Pick<ControlLog, 'pauses'>
  /** Its timers, which also tell the time of the store. */
  readonly timers: Pick<TimerStore, 'state'>
}

/** The state of a service, apart from its messages. */
export interface Situation extends TimerState {
  /** The database system, as in `OperationsStore.system`. */
  readonly system?: string | undefined
  /** The running buses. */
  readonly instances: readonly LiveInstance[]
  /** The pauses that are in effect. */
  readonly pauses: readonly ControlChange[]
  /** Whether a group has a processor, including one without a bus. The first call reads the whole queue. */
  readonly hasProcessor: (axis: Axis, group: string) => Promise<boolean>
  /** The hold that applies to a key of an inbox group. Each is read once. */
  readonly holdOf: (group: string, key: string) => Promise<LimitHold | undefined>
  /** Where a step waits for a limit. */
  readonly ticketOf: LimitReader['ticketOf']
}

/** Reads the situation. */
export async function readSituation({
  store,
  storage,
  control,
  timers,
}: SituationSource): Promise<Situation> {
  const { limits } = storage.inbox
  const holds = new Map<string, Promise<LimitHold | undefined>>()
  const backlogs: Partial<Record<Axis, ReturnType<OperationsStore['backlogs']>>> = {}
  return {
    system: store.system,
    instances: await store.instances(),
    pauses: await control.pauses(),
    ...(await timers.state()),
    holdOf: (group, key) =>
      holds.getOrInsertComputed(`${group} ${key}`, () => limits.holdOf(group, key || undefined)),
    ticketOf: (id, step) => limits.ticketOf(id, step),
    hasProcessor: async (axis, group) =>
      (await (backlogs[axis] ??= store.backlogs(axis))).some(
        (one) => one.group === group && one.hasProcessor,
      ),
  }
}

/** Whether an instance handles the messages of an inbox group, or publishes those of an outbox group. */
export function isServedBy(
  { groups = [], processors = [] }: ServiceInstance,
  axis: Axis,
  group: string,
): boolean {
  if (axis === 'inbox') return groups.includes(group)
  return processors.some((one) => one.axis === axis && one.group === group)
}

/** Whether an instance has a handler in a group for a contract, or for one version of it. */
export function canHandle(
  { leases = [] }: ServiceInstance,
  group: string,
  name: string,
  version?: number,
): boolean {
  return leases.some(
    (one) =>
      one.group === group &&
      one.name === name &&
      (version === undefined || one.versions?.includes(version) !== false),
  )
}

/** Whether an instance handles a contract version in a group, or ignores it. */
export function canComplete(
  instance: ServiceInstance,
  group: string,
  name: string,
  version: number,
): boolean {
  return (
    canHandle(instance, group, name, version) ||
    (instance.ignores ?? []).some(
      (one) => one.group === group && one.name === name && one.version === version,
    )
  )
}

/** The reports of the processors of a group. */
export function processorsOf(
  instances: readonly LiveInstance[],
  { axis, group }: { readonly axis: Axis; readonly group: string },
): readonly (ProcessorReport & { readonly instance: LiveInstance })[] {
  return instances.flatMap((instance) =>
    (instance.processors ?? [])
      .filter((one) => one.axis === axis && one.group === group)
      .map((one) => ({ ...one, instance })),
  )
}

/** What the instances report of the limits of an inbox group, whether it has handlers or only steps. The newest is last. */
export function limitReportsOf(
  instances: readonly LiveInstance[],
  group: string,
): readonly StepLimitReport[] {
  return instances.flatMap((instance) => [
    ...processorsOf([instance], { axis: 'inbox', group }),
    ...(instance.stepLimits ?? []).filter((one) => one.group === group),
  ])
}

/** Whether an inbox group can be held. It stays so while an operator has lifted the limits of its options. */
export function isLimitedGroup(instances: readonly LiveInstance[], group: string): boolean {
  return limitReportsOf(instances, group).some(
    ({ limits, configuredLimits }) => hasAnyLimit(limits) || hasAnyLimit(configuredLimits ?? {}),
  )
}

/** Whether the keys of a group continue after a dead letter. */
export function skipsDeadLetters(...group: Parameters<typeof processorsOf>): boolean {
  return processorsOf(...group).some((one) => one.skipsDeadLetters)
}

/** Says who has paused what, and why. */
export function describePause({ actor, group, reason }: ControlChange): string {
  return `${actor} has paused ${describeScope(group)}: ${reason}`
}

/** All messages that a processor reports as held. */
export function holdsOf({
  holds = [],
  furtherHolds = [],
}: ProcessorReport): NonNullable<ProcessorReport['holds']> {
  return [
    ...holds,
    ...furtherHolds.flatMap(({ messages, ...hold }) => messages.map((one) => ({ ...hold, ...one }))),
  ]
}
