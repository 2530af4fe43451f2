package setup

const helpInChinese = `guantong setup：新建正式站点，或更改现有站点。不带参数时逐项提问；用参数给出任一答案则不再提问。

  -number N              站点编号，1 至 1676，全省不得重复（新站点必填）
  -name NAME             站点名称（新站点必填）
  -key FILE              用此密钥文件加密新站点的数据，没有则新建
  -backup DIR            增加一个备份目录
  -listen HOST:PORT      开放供其他服务器和乡镇接入的端口，如 [::]:7400
  -separate-admins y|n   管理员不能收听，发放账号须经审计管理员批准（新站点默认 y）
  -end-trial             将试用站转为正式站，不可撤销
  -config FILE           要写入的配置文件；默认是安装包的配置，或 guantong.yaml
  -data DIR              数据目录
  -lang zh|en            语言

例：guantong setup -number 42 -name 青川县应急管理局 -backup /mnt/stick/guantong
`
