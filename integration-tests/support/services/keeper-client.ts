import type { ServiceAnswer, SpaceAnswer } from './service-keeper.ts'

/** The variable by which test processes find the keeper of their test command. */
export const keeperVariable = 'LITEBUS_SERVICES'

export function findService(id: string): Promise<ServiceAnswer> {
  return ask(`find/${id}`) as Promise<ServiceAnswer>
}

export function openSpace(id: string, schema?: string): Promise<SpaceAnswer> {
  return ask(schema === undefined ? `open/${id}` : `open/${id}/${schema}`) as Promise<SpaceAnswer>
}

export async function closeSpace(name: string): Promise<void> {
  await ask(`close/${name}`)
}

async function ask(path: string): Promise<unknown> {
  const address = process.env[keeperVariable]
  if (address === undefined) {
    throw new Error(
      `expected the address of the service keeper in ${keeperVariable}, found none: ` +
        'put the test into a tier with services, such as test/integration; run a script within `await using keeper = await startKeeper()`',
    )
  }
  const response = await fetch(`${address}/${path}`, { method: 'POST' })
  const body: unknown = await response.json()
  if (response.ok) return body
  throw new Error((body as { readonly error: string }).error)
}
