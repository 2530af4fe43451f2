export const zh = {
  search: '查找通话组：名称或号码', shelves: '显示哪些通话组', all: '全部', heard: '收听中', favourites: '收藏', favour: '收藏 {name}', found: '{n} 个通话组', not_found: '没有符合的通话组',
  others: '未收听',
  choose: '多选', chosen: '已选 {n} 个组', choose_all: '全选所列', listen: '收听', unlisten: '停止收听', message: '发消息', order: '撤离令', keep: '存为文件夹', name: '文件夹名称',
  remove: '删除文件夹', remove_sure: '删除文件夹“{name}”？其中的通话组不受影响。', unsaved: '收藏和文件夹没有保存：{why}',
  list_full: '名单只列出前 {n} 人，其余请逐组点名', people: '在组人员 {n}', unread: '未读消息 {n}', desk: '设为本席通话组', desk_groups: '席位通话组', desk_hint: '有人在此席位就席时，调度台自动收听这些通话组。',
  desk_saved: '已保存席位通话组（{n} 个）', desk_on: '已收听{name}的 {n} 个通话组', desk_none: '未设置', add_set: '加入{name}（{n} 个组）',
  ended: '通话组“{name}”已到期或被删除，不再是发话对象。', shut_out: '您已不在通话组“{name}”中，它不再是发话对象。',
}

export const en = {
  search: 'Find a group by name or number', shelves: 'Which groups are shown', all: 'All', heard: 'Listening', favourites: 'Favourites',
  favour: 'Favourite {name}', found: '{n} groups', not_found: 'No group matches', others: 'Not listening',
  choose: 'Select', chosen: '{n} groups selected', choose_all: 'Select all shown', listen: 'Listen', unlisten: 'Stop listening', message: 'Message',
  order: 'Evacuation', keep: 'Save as folder', name: 'Folder name', remove: 'Delete folder',
  remove_sure: 'Delete the folder “{name}”? Its groups stay as they are.', unsaved: 'Favourites and folders are not saved: {why}',
  list_full: 'The list has the first {n} people only: call the roll of each group', people: 'People in the group {n}', unread: 'Unread messages {n}',
  desk: 'Make them this desk’s groups', desk_groups: 'Groups of the desk',
  desk_hint: 'The console listens to these groups when somebody sits down at the desk.', desk_saved: '{n} groups belong to the desk now',
  desk_on: 'Listening to the {n} groups of {name}', desk_none: 'None', add_set: 'Add {name} ({n} groups)',
  ended: 'The group “{name}” has expired or was deleted. You no longer talk there.',
  shut_out: 'You are no longer in the group “{name}”, and no longer talk there.',
}
