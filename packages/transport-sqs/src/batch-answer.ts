import type { BatchResultErrorEntry } from '@aws-sdk/client-sqs'

/** Answer to a request with several entries; the service may leave some out. */
export interface BatchAnswer {
  /** Entries that succeeded. */
  readonly Successful?: readonly { readonly Id?: string | undefined }[] | undefined
  /** Entries that failed. */
  readonly Failed?: readonly BatchResultErrorEntry[] | undefined
  /** How often the client sent the request; the entries reflect only the last attempt. */
  readonly $metadata?: { readonly attempts?: number | undefined }
}
