// Texts of the working screen's column of things to do.
export const zh = {
  tasks: { none: '没有求救和等候的来电', unknown: '尚未连上服务器，此处可能不全', handled: '已接手' },
}

export const en: typeof zh = {
  tasks: { none: 'No SOS or waiting call', unknown: 'Not connected: this list may be incomplete', handled: 'Taken' },
}
