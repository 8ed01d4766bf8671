import { receiverTopic } from '../../api/messages/stream-topic.ts'
import type { ReplayOmission, ReplaySpan, ReplaySurvey } from '../../ports/operations/replay-store.ts'

/** Messages that a replay treats alike. */
export interface SurveyedMessages extends ReplaySpan {
  /** What the replay does with them. */
  readonly verdict: 'retained' | 'deleted' | 'superseded' | 'unselected'
  /** Their contract. */
  readonly contractName: string
  /** Their topic; needed only for commands. */
  readonly topic: string | undefined
  /** Whether any has an ordering key. */
  readonly hasKey: boolean
}

/** Adds messages to a survey. */
export function addToSurvey(survey: ReplaySurvey, found: SurveyedMessages): ReplaySurvey {
  const { verdict, contractName, topic, count } = found
  const kind = {
    contractName,
    ...(topic?.startsWith(receiverTopic) === true && { receiver: topic.slice(receiverTopic.length) }),
    count,
  }
  if (verdict === 'superseded' || verdict === 'unselected')
    return { ...survey, omitted: addTo(survey.omitted, { ...kind, isSuperseded: verdict === 'superseded' }) }
  const { count: before = 0, firstAt = found.firstAt, lastAt = found.lastAt } = survey[verdict] ?? {}
  const span: ReplaySpan = {
    count: before + count,
    firstAt: found.firstAt < firstAt ? found.firstAt : firstAt,
    lastAt: found.lastAt > lastAt ? found.lastAt : lastAt,
  }
  if (verdict === 'deleted') return { ...survey, deleted: span }
  return {
    ...survey,
    retained: span,
    selected: addTo(survey.selected, kind),
    ...(found.hasKey && { keyedContracts: [...new Set(survey.keyedContracts).add(contractName)].sort() }),
  }
}

type Kind = Omit<ReplayOmission, 'isSuperseded'> & { readonly isSuperseded?: boolean }

function addTo<T extends Kind>(kinds: readonly T[] | undefined, added: T): T[] {
  const byKey = new Map(kinds?.map((one) => [keyOf(one), one]))
  byKey.set(keyOf(added), { ...added, count: added.count + (byKey.get(keyOf(added))?.count ?? 0) })
  return [...byKey.values()].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
}

function keyOf({ contractName, receiver, isSuperseded }: Kind): string {
  return JSON.stringify([contractName, receiver, isSuperseded])
}
