import type { LeaseRequest, SeparateLease } from '@litebus/core/adapter'
import { storedGroup } from '../database/group-name.ts'
import { callLease, filterArguments, type LeaseContext } from './lease-context.ts'
import { orNothing } from './or-nothing.ts'
import { remainingRequest } from './remaining-request.ts'
import type { ScanState } from './scan-state.ts'

type LeaseStep = (request: LeaseRequest) => Promise<SeparateLease>

/** Leases with fair shares. The tenants' new rows without an ordering key and all other rows alternate in going first. */
export async function leaseFairly(
  context: LeaseContext,
  { shares }: ScanState,
  { request, takeOthers }: { readonly request: LeaseRequest; readonly takeOthers: LeaseStep },
): Promise<SeparateLease> {
  const takeShares: LeaseStep = async (wanted) => {
    const { limit, owner, leaseMs, maxBytes = null, group } = wanted
    const values = [
      shares.cursor,
      limit,
      owner,
      leaseMs,
      ...filterArguments(wanted),
      maxBytes,
      storedGroup(group),
    ]
    const { envelopes, header } = await callLease(context, {
      name: 'lease_shares',
      values,
      request: wanted,
      suspect: false,
    })
    shares.cursor = envelopes.at(-1)?.message.tenantId ?? header.last ?? shares.cursor
    return { batch: { envelopes, parked: 0, more: header.full === true }, suspectsWaiting: false }
  }
  shares.wentFirst = !shares.wentFirst
  const [takeFirst, takeSecond] = shares.wentFirst ? [takeShares, takeOthers] : [takeOthers, takeShares]
  const first = await takeFirst(request)
  const { envelopes, parked, more } = first.batch
  const remaining = remainingRequest(request, envelopes)
  const second = remaining && (await orNothing(takeSecond(remaining), envelopes.length + parked > 0))
  if (second === undefined) return { ...first, batch: { ...first.batch, more: true } }
  return {
    suspectsWaiting: first.suspectsWaiting || second.suspectsWaiting,
    batch: {
      ...first.batch,
      ...second.batch,
      envelopes: [...envelopes, ...second.batch.envelopes],
      parked: parked + second.batch.parked,
      more: more || second.batch.more,
    },
  }
}
