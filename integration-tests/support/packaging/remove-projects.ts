import { rmSync } from 'node:fs'

/** Removes a folder of installed projects. For so many files, the asynchronous `rm` takes minutes on a busy machine. */
export function removeProjects(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
}
