import type { Visit } from '../visit.ts'
import { HttpError } from './errors.ts'

/** The longest reason that the console writes to the audit. */
export const maxReasonLength = 500

/** Reads the text fields of a JSON or URL-encoded body. */
export async function readForm(request: Request, maxBodyBytes = 16_384): Promise<URLSearchParams> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of (request.body ?? []) as AsyncIterable<Uint8Array>) {
    size += chunk.byteLength
    if (size > maxBodyBytes)
      throw new HttpError(413, `The request is larger than ${String(maxBodyBytes)} bytes.`)
    chunks.push(chunk)
  }
  const text = Buffer.concat(chunks).toString()
  if (request.headers.get('content-type')?.startsWith('application/json') !== true)
    return new URLSearchParams(text)
  try {
    const fields = Object.entries(JSON.parse(text) as Record<string, unknown>)
    return new URLSearchParams(
      fields.filter((field): field is [string, string] => typeof field[1] === 'string'),
    )
  } catch {
    throw new HttpError(400, 'The request body is not a JSON object.')
  }
}

/** Who makes a change, and the reason that every change needs. */
export function signatureOf({ access }: Visit, form: URLSearchParams): { actor: string; reason: string } {
  const { actor } = access
  const reason = form.get('reason')?.trim() ?? ''
  if (reason !== '' && reason.length <= maxReasonLength && !reason.includes('\0')) return { actor, reason }
  throw new HttpError(
    400,
    `Give a reason of 1 to ${String(maxReasonLength)} characters. Nothing was changed.`,
  )
}

/** A field as a time in UTC. */
export function timeOf(form: URLSearchParams, name = 'to'): Date {
  const text = form.get(name) ?? ''
  const time = new Date(`${text}Z`)
  // `Date` would read February 30 as a day in March.
  if (/T\d\d:\d\d/u.test(text) && !Number.isNaN(time.getTime()) && time.toISOString().startsWith(text))
    return time
  throw new HttpError(400, 'Give a time in UTC, such as 2030-01-31T09:00. Nothing was changed.')
}
