import type { BoundCase } from '@litebus/conformance'

/** A case that hangs until the timeout counts as failed too. */
export async function isFound(entry: BoundCase): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, 4000, true)
  })
  const passed = entry.run().then(
    () => false,
    () => true,
  )
  const found = await Promise.race([passed, late])
  clearTimeout(timer)
  return found
}
