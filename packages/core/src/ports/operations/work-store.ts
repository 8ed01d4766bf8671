import type { WorkErasure } from './erasure.ts'
import type { WorkAudit } from './work-audit.ts'
import type { WorkChanges } from './work-changes.ts'
import type { WorkHistory } from './work-history.ts'
import type { WorkLists } from './work-lists.ts'

/** Lets operators browse and change unfinished work, and keeps its history. */
export interface WorkStore extends WorkLists, WorkChanges, WorkErasure, WorkAudit, WorkHistory {}
