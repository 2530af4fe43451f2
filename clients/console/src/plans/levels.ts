/** The response levels, from the lowest. Steps of level END run when the response ends. */
export const levels = [4, 3, 2, 1]
export const END = 0
