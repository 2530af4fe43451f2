// Texts of the dialog that invites phones.
export const zh = {
  invite: {
    title: '邀请手机', open_dialog: '邀请手机', whom: '邀请谁', team: '一支队伍', person: '一个人', user: '人员',
    groups: '加入通话组', name: '队伍名称', uses: '人数上限', valid: '二维码有效期', lasts: '手机可使用',
    create: '生成二维码',
    hours: { h1: '1 小时', h24: '1 天', h72: '3 天', h168: '7 天' },
    days: { d1: '1 天', d7: '7 天', d30: '30 天', d0: '站点允许的最长时间' },
    team_hint: '把二维码给全队扫描。每人填写姓名后得到自己的号码，可在所选通话组内讲话。不需要密码。',
    person_hint: '只给本人扫描：扫码的手机以此人身份登录，不需要密码。', code_of: '{whom} 的二维码',
    used_up: '名额已用完。需要时请再生成一个。', over: '这个二维码已失效。',
    local: '手机很可能打不开这个地址：它只在服务器本机有效。请管理员在配置中填写 console.announce 或 console.names。',
    step: {
      net: '手机连接本站点的网络', scan: '用手机相机扫描大二维码，在浏览器中打开', open: '点“开始使用”',
      name: '填写姓名，点“开始使用”',
    },
    trust: {
      title: '首次使用：先安装站点证书',
      how: '连上本站点的网络，扫描旁边的小二维码，按页面提示安装，再扫描下面的大二维码。也可以在浏览器中输入：',
      compare: '手机显示的证书指纹（SHA-256）必须是：',
    },
    type: '不能扫码时，在浏览器中输入：', used: '已登记 {n} / {of}，{end} 前有效', address: '手机打不开时，换一个地址',
    another: '再邀请', open: '可用的邀请', show: '显示二维码', withdraw: '撤销邀请',
    withdraw_sure: '撤销给 {whom} 的邀请？已登记的手机不受影响。', enrolled: '已登记的手机（{n}）',
    nobody: '还没有手机登记', since: '{at} 登记', until: '{at} 到期', revoke: '停用',
    revoke_sure: '停用 {whom} 的这部手机？它会立即退出，须重新扫码才能使用。'
      + '扫队伍二维码加入、又没有其他登录方式的人会一并停用，以后的撤离令和消息不再计入此人，请另行通知。',
  },
}

export const en: typeof zh = {
  invite: {
    title: 'Invite phones', open_dialog: 'Invite phones', whom: 'Whom to invite', team: 'A team', person: 'A person',
    user: 'Person', groups: 'Joins the groups', name: 'Name of the team', uses: 'Most people', valid: 'Code valid for',
    lasts: 'Phones may log in for', create: 'Make a QR code',
    hours: { h1: '1 hour', h24: '1 day', h72: '3 days', h168: '7 days' },
    days: { d1: '1 day', d7: '7 days', d30: '30 days', d0: 'As long as the site allows' },
    team_hint: 'The whole team scans this code. People enter their names, '
      + 'get numbers of their own and talk in the chosen groups. No password is needed.',
    person_hint: 'For this person only: a phone that scans it logs in as this person, without a password.',
    code_of: 'QR code for {whom}', used_up: 'Everybody has enrolled. Make another code if you need one.',
    over: 'This code is no longer valid.',
    local: 'Phones can hardly open this address: it works on the server itself. '
      + 'An administrator sets console.announce or console.names in the configuration.',
    step: {
      net: "Connect the phone to the site's network",
      scan: "Scan the large code with the phone's camera and open it in the browser", open: 'Tap “Start”',
      name: 'Enter your name and tap “Start”',
    },
    trust: {
      title: "First time: install the site's certificate",
      how: "Join the site's network, scan the small code and follow the page. Then scan the large code below. "
        + 'Or type this into the browser:',
      compare: 'The phone must show this fingerprint (SHA-256):',
    },
    type: 'Without a camera, type this into the browser:', used: '{n} of {of} enrolled, valid until {end}',
    address: "Another address, if phones can't open this one", another: 'Invite others',
    open: 'Invitations that can be used', show: 'Show the QR code', withdraw: 'Revoke',
    withdraw_sure: 'Revoke the invitation for {whom}? Phones that have enrolled stay.',
    enrolled: 'Enrolled phones ({n})', nobody: 'No phone has enrolled yet', since: 'since {at}', until: 'until {at}',
    revoke: 'Revoke', revoke_sure: 'Revoke this phone of {whom}? It is logged out at once and must scan a new code. '
      + 'Somebody who has only a team’s code is revoked with it, and is left out of later orders and messages.',
  },
}
