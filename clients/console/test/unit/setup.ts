import { afterAll, vi } from 'vitest'

// A test's page has no server, so requests to its own address fail.
if (typeof location !== 'undefined') globalThis.fetch = () => Promise.reject(new TypeError('no server in this test'))

// Vitest no longer answers for a file that has ended, so a component that still loads would stop the worker for a minute.
afterAll(() => vi.dynamicImportSettled())
