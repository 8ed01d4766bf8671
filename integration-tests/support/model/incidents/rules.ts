/* What the runbooks in docs/operations promise. This file must import nothing from the packages. */
import type { Journal } from '../journal.ts'
import type { Span } from '../observations.ts'

const effectsIn = ({ incidents, committed }: Journal, { start, end }: Span) =>
  incidents.runs.filter(({ step }) => committed.has(step) && start < step && step < end)

/** Only the receiver acts on a replay, and only on what it lacks. Each key ends at its newest message. */
function* replays(journal: Journal) {
  for (const { past, newest, lostCommands, ...span } of journal.incidents.replays) {
    const effects = effectsIn(journal, span)
    for (const { label, handler, isReplayed } of effects) {
      if (past.includes(label)) yield handler !== 'b/archive' && `${handler} acted on the replay of ${label}`
      if ([...past, ...lostCommands].includes(label))
        yield !isReplayed && `${handler} could not see that ${label} was replayed`
    }
    for (const [customer, label] of newest) {
      const last = effects.findLast((one) => one.handler === 'b/archive' && one.customer === customer)
      yield last?.label !== label && `${customer} ended at ${last?.label ?? 'nothing'}, not at ${label}`
    }
    for (const label of lostCommands) {
      const { length } = effects.filter((one) => one.label === label)
      yield length !== 1 && `the lost command ${label} took effect ${String(length)} times`
    }
  }
}

/** Follow-ups are erased if the operator asks for it, and are otherwise reported. Other customers keep everything. */
function* erasures({ incidents }: Journal) {
  for (const { label, followUps, isComplete, before, after } of incidents.erasures) {
    if (isComplete !== followUps)
      yield `an erasure ${followUps ? 'with follow-ups was incomplete' : 'did not report its follow-ups'}`
    for (const content of before) {
      const mustGo = content.startsWith(label) && (followUps || content.includes('visited'))
      yield mustGo === after.includes(content) && `an erasure ${mustGo ? 'left' : 'removed'} ${content}`
    }
  }
}

/** A lost key stops only its tenant, and is reported. After its erasure, the tenant continues with another key. */
function* lostKeys(journal: Journal) {
  for (const loss of journal.incidents.lostKeys) {
    const has = (label: string, service: string, end: number): boolean =>
      effectsIn(journal, { ...loss, end }).some(
        (one) => one.label === label && one.handler.startsWith(service),
      )
    const { keyId, successor } = loss
    for (const label of loss.bystanders) yield !has(label, 'b', loss.end) && `${keyId} held up ${label}`
    for (const label of loss.lost) yield has(label, 'a', loss.end) && `${label} ran without ${keyId}`
    yield !loss.findings.some((text) => text.includes(keyId)) && `doctor did not name ${keyId}`
    yield !has(successor, 'a', Infinity) && `${successor} still waited after the erasure of ${keyId}`
    yield loss.timersLeft > 0 && `the erasure of ${keyId} left a timer`
  }
}

/** A restored service repeats each forgotten step under its earlier id, so no other service acts again. */
function* restores(journal: Journal) {
  for (const { forgotten, ...span } of journal.incidents.restores) {
    const repeats = effectsIn(journal, span)
    for (const { handler, label, messageId } of effectsIn(journal, { start: 0, end: span.start })) {
      const again = repeats.filter((one) => one.handler === handler && one.label === label)
      const isRestored = handler.startsWith('a')
      if (again.length > (isRestored ? 1 : 0)) yield `${handler} handled ${label} twice`
      if (!isRestored) continue
      if (again.length === 0 && forgotten.some((visit) => label.startsWith(visit)))
        yield `${handler} did not repeat ${label}`
      for (const one of again)
        yield one.messageId !== messageId && `${handler} repeated ${label} under another id`
    }
  }
}

/** Each selected message takes effect once more. Unless it runs as new, it keeps its id, and sends nothing. */
function* reruns(journal: Journal) {
  for (const { handler, asNew, selected, followUps, ...span } of journal.incidents.reruns) {
    const earlier = effectsIn(journal, { start: 0, end: span.start })
    const effects = effectsIn(journal, span)
    for (const [isRerun, expected] of [
      [true, selected],
      [false, followUps],
    ] as const) {
      const found = effects.filter((one) => one.isRerun === isRerun).map(({ label }) => label)
      yield (
        found.toSorted().join() !== expected.toSorted().join() &&
        `a rerun of ${handler} ${isRerun ? 'ran' : 'led to'} [${found.join()}], not [${expected.join()}]`
      )
    }
    for (const { label, messageId } of effects.filter(({ isRerun }) => isRerun))
      yield (
        asNew ===
          earlier.some(
            (one) => one.handler === handler && one.label === label && one.messageId === messageId,
          ) && `${label} ran again under ${asNew ? 'its former' : 'another'} id`
      )
  }
}

/** A paused contract is neither handled nor published, and holds its keys but nothing else. Afterwards, all runs once and in order. */
function* contractPauses(journal: Journal) {
  const namesIn = (span: Span) => effectsIn(journal, span).map(({ handler, label }) => `${handler} ${label}`)
  for (const { held, free, ...span } of journal.incidents.contractPauses) {
    const during = namesIn(span)
    for (const name of held) yield during.includes(name) && `${name} ran during the pause`
    for (const name of free) yield !during.includes(name) && `the pause held up ${name}`
    for (const service of ['a', 'b']) {
      const expected = held.filter((name) => name.startsWith(service))
      const found = namesIn({ start: span.end, end: Infinity }).filter((name) => expected.includes(name))
      yield found.join() !== expected.join() && `after the pause, ${service} ran [${found.join()}]`
    }
  }
}

/** A timer runs under the id of its receipt. */
function* timerIds({ incidents: { runs, receipts } }: Journal) {
  for (const { label, messageId } of runs.filter(
    ({ handler, isRerun }) => handler === 'a/reminded' && !isRerun,
  ))
    yield (
      !receipts.some((one) => one.label === label && one.id === messageId) &&
      `no receipt had the id of ${label}`
    )
}

export const incidentRules = { replays, erasures, lostKeys, restores, reruns, contractPauses, timerIds }
