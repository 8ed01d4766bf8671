/* What a bus writes and reads, according to its plan. */
import type { MessageContract } from '@litebus/core'
import {
  receiverTopic,
  isJob,
  sagaPrefix,
  streamTopic,
  type ChannelKind,
  type OperationFacts,
} from '@litebus/core/internal'
import { defaultMaxMessageBytes, readableVersions, sourceContractOf } from '@litebus/processing/internal'
import { distinct, type BusPlan } from '../plan/plan.ts'
import { maxBytesOf } from '../send/route.ts'

type Contract = MessageContract<unknown>
type Plan = BusPlan<unknown>

/** One version of a contract, on one channel and in one direction. */
export interface Operation extends OperationFacts {
  readonly action: 'send' | 'receive'
  readonly kind: ChannelKind
  /** The stream, or the receiver of a command. */
  readonly address?: string | undefined
  readonly contract: Contract
}

/** Leaves out the messages that LiteBus derives from those of the application. */
export function operationsOf(plan: Plan): Operation[] {
  return [...sendsOf(plan), ...handlersOf(plan), ...resultsOf(plan), ...sagaStatesOf(plan)].filter(
    ({ contract: { name } }) => sourceContractOf(name) === name && !name.startsWith(sagaPrefix),
  )
}

function sendsOf(plan: Plan): Operation[] {
  const { options, commands, routed, local, sources } = plan
  const { transport, publishes, sends, maxMessageBytes = defaultMaxMessageBytes } = options
  const send = (kind: ChannelKind, contract: Contract): Operation => ({
    action: 'send',
    kind,
    contract,
    maxMessageBytes,
  })
  const to = (prefix: string, address = '') => ({
    address,
    maxMessageBytes: maxBytesOf(prefix + address, plan),
  })
  const isIn = (list: readonly Contract[], { name }: Contract): boolean =>
    list.some((one) => one.name === name)
  // A handler implies that the service sends its contract, unless the messages come from the broker.
  const implied = local.filter(
    (one) => !isIn(publishes, one) && sources.length === 0 && channelOf(one, plan).kind === 'local',
  )
  return [
    ...publishes.map((one) => ({
      ...(transport === undefined
        ? send('local', one)
        : { ...send('stream', one), ...to(streamTopic, one.stream) }),
      isEvent: true,
    })),
    ...commands.map((one) => ({ ...send('commands', one), ...to(receiverTopic, one.receiver) })),
    ...routed.map((one) => send('routed', one)),
    ...distinct([...sends.filter((one) => isIn(local, one)), ...implied]).map((one) => send('local', one)),
  ]
}

function channelOf({ stream, receiver }: Contract, { topology }: Plan): Pick<Operation, 'kind' | 'address'> {
  const address = stream ?? receiver
  if (topology === undefined || address === undefined) return { kind: 'local' }
  return { kind: stream === undefined ? 'commands' : 'stream', address }
}

function handlersOf(plan: Plan): Operation[] {
  const { ingress, maxMessageBytes = defaultMaxMessageBytes } = plan.options
  return plan.groups.flatMap(({ name: group, handlers, ignoredVersions }) => {
    const contracts = handlers.map(({ contract }) => contract)
    const readable = readableVersions(contracts)
    return contracts.map((contract, index): Operation => ({
      action: 'receive',
      ...channelOf(contract, plan),
      contract,
      group,
      upcasts: listed(readable[index]?.versions?.slice(1)),
      ignores: listed(
        ignoredVersions.filter(({ name }) => name === contract.name).map(({ version }) => version),
      ),
      movedFrom: contract.movedFrom,
      hasSource: plan.sources.length > 0 || undefined,
      maxMessageBytes: ingress?.maxMessageBytes ?? maxMessageBytes,
    }))
  })
}

function resultsOf({ handled, local }: Plan): Operation[] {
  const resultOf = ({ name, version, result = true }: Contract) =>
    ({ kind: 'results', contract: { name, version, ...(result !== true && { schema: result }) } }) as const
  return [
    ...handled.filter(isJob).map((job): Operation => ({ action: 'send', ...resultOf(job) })),
    ...local.filter(isJob).map((job): Operation => ({
      action: 'receive',
      ...resultOf(job),
      upcasts: listed(Object.keys(job.upcastResult ?? {}).map(Number)),
    })),
  ]
}

function sagaStatesOf({ options: { sagas = [] } }: Plan): Operation[] {
  const states = sagas.flatMap((saga) => ('state' in saga ? [saga.state as Contract] : []))
  return states.flatMap((contract): Operation[] => [
    { action: 'send', kind: 'sagas', contract },
    {
      action: 'receive',
      kind: 'sagas',
      contract,
      upcasts: listed(readableVersions([contract])[0]?.versions?.slice(1)),
    },
  ])
}

function listed(versions: readonly number[] = []): number[] | undefined {
  return versions.length === 0 ? undefined : [...new Set(versions)].sort((a, b) => a - b)
}
