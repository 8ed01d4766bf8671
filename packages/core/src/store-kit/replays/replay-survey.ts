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
  if (verdict === 'retained' || verdict === 'deleted') {
    const { count: before = 0, firstAt = found.firstAt, lastAt = found.lastAt } = survey[verdict] ?? {}
    const span: ReplaySpan = {
      count: before + count,
      firstAt: found.firstAt < firstAt ? found.firstAt : firstAt,
      lastAt: found.lastAt > lastAt ? found.lastAt : lastAt,
    }
    if (verdict === 'deleted' || !found.hasKey) return { ...survey, [verdict]: span }
    return {
      ...survey,
      retained: span,
      keyedContracts: [...new Set(survey.keyedContracts).add(contractName)].sort(),
    }
  }
  const omission = {
    contractName,
    ...(topic?.startsWith(receiverTopic) === true && { receiver: topic.slice(receiverTopic.length) }),
    isSuperseded: verdict === 'superseded',
  }
  const omitted = new Map(survey.omitted?.map((one) => [keyOf(one), one]))
  omitted.set(keyOf(omission), { ...omission, count: count + (omitted.get(keyOf(omission))?.count ?? 0) })
  return { ...survey, omitted: [...omitted.values()].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)) }
}

function keyOf({ contractName, receiver, isSuperseded }: Omit<ReplayOmission, 'count'>): string {
  return JSON.stringify([contractName, receiver, isSuperseded])
}
