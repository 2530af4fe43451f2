const LOCATE_TIMEOUT_MS = 1500

/** This device's location, or {} without permission or after LOCATE_TIMEOUT_MS. */
export function locate(): Promise<{ lat?: number; lon?: number }> {
  if (!navigator.geolocation || !window.isSecureContext) return Promise.resolve({})
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve({}), LOCATE_TIMEOUT_MS)
    const done = (v: { lat?: number; lon?: number }) => { clearTimeout(timer); resolve(v) }
    void (navigator.permissions?.query({ name: 'geolocation' }) ?? Promise.resolve({ state: 'denied' })).then((p) => {
      // Without permission the browser would now open a dialog between a person and their emergency.
      if (p.state !== 'granted') { done({}); return }
      navigator.geolocation.getCurrentPosition((g) => done({
        lat: g.coords.latitude, lon: g.coords.longitude,
      }), () => done({}), { maximumAge: 60000, timeout: LOCATE_TIMEOUT_MS })
    }, () => done({}))
  })
}
