// Texts of the search in the top bar.
export const zh = {
  search: {
    hint: '搜人、组、地点、操作', how: '姓名、首字母、手机号、通话组、值班室、地名、坐标或操作', action: '操作', page: '页面',
    duty_room: '呼叫、发消息、看视频', unnamed: '没有找到。外站有 {n} 人的姓名尚未传到，可按号码查找。',
  },
}

export const en: typeof zh = {
  search: {
    hint: 'Search', how: 'A name, mobile number, group, duty room, place, coordinates or action',
    duty_room: 'Call, write or watch',
    unnamed: 'Nothing found. The names of {n} people at far sites have not come yet. Search by number.',
    action: 'Action', page: 'Page',
  },
}
