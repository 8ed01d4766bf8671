import type { HandlerContext } from '@litebus/core'

/**
 * Whether a write comes from the context of a workflow's plain step, which `requireTransaction` exempts. Such a step has no
 * transaction to join. It is repeated until its value is stored, and its repeated writes are absorbed, so none is lost or doubled.
 */
export function isFromPlainStep({ from }: { readonly from?: object | undefined }): boolean {
  return from !== undefined && 'stepId' in from && (from as Partial<HandlerContext>).transaction === undefined
}
