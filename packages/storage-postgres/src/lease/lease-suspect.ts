import { leaseRequestDefaults, type LeasedEnvelope, type LeaseRequest } from '@litebus/core/adapter'
import { storedGroup } from '../database/group-name.ts'
import { callLease, filterArguments, type LeaseContext } from './lease-context.ts'
import { laneOf } from './lease-lanes.ts'
import type { ScanState } from './scan-state.ts'

/** Leases exactly one suspect, if one is there, and tells whether there may be more. */
export async function takeSuspect(
  context: LeaseContext,
  state: ScanState,
  request: LeaseRequest,
): Promise<{ readonly envelopes: readonly LeasedEnvelope[]; readonly more: boolean }> {
  const { walk } = state
  const lanes = walk.suspects
  const values = [
    Math.floor(state.passed.dueLow.value),
    lanes,
    request.owner,
    request.leaseMs,
    request.maxAttempts,
    request.onKeyDeadLetter ?? leaseRequestDefaults.onKeyDeadLetter,
    ...filterArguments(request),
    storedGroup(request.group),
  ]
  const { envelopes, header } = await callLease(context, {
    name: 'lease_suspect',
    values,
    request: { ...request, limit: 1 },
    suspect: true,
  })
  walk.triedSuspects(lanes, { lane: laneOf(envelopes[0]), goesOn: header.laneGoesOn === true })
  return { envelopes, more: header.moreSuspects === true }
}
